overseerr:
  serviceAccountName: overseerr
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 60
  securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, seccompProfile: { type: RuntimeDefault } }
  hostname: overseerr
  initContainers:
    - name: prepare
      image: docker.io/library/node:26.15.1-alpine3.25
      imagePullPolicy: IfNotPresent
      command: [ node, /wiring/prepare.ts, overseerr, /config, API_KEY ]
      env:
        - name: API_KEY
          valueFrom: { secretKeyRef: { name: media-stack-secrets, key: overseerr-api-key } }
      resources: { requests: { cpu: 10m, memory: 48Mi }, limits: { cpu: "1", memory: 256Mi } }
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ ALL ] }
        readOnlyRootFilesystem: true
        runAsUser: 1000
        runAsGroup: 1000
        runAsNonRoot: true
      volumeMounts:
        - { name: config, mountPath: /config, subPath: overseerr }
        - { name: wiring, mountPath: /wiring, readOnly: true }
    - name: setup-proxy
      image: docker.io/library/node:26.15.1-alpine3.25
      imagePullPolicy: IfNotPresent
      command: [ node, /wiring/setupProxy.ts, "5055", "5056" ]
      env:
        - name: API_KEY
          valueFrom: { secretKeyRef: { name: media-stack-secrets, key: overseerr-api-key } }
      resources: { requests: { cpu: 10m, memory: 48Mi }, limits: { cpu: "1", memory: 256Mi } }
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ ALL ] }
        readOnlyRootFilesystem: true
        runAsUser: 1000
        runAsGroup: 1000
        runAsNonRoot: true
      volumeMounts: [ { name: wiring, mountPath: /wiring, readOnly: true } ]
      restartPolicy: Always
  tolerations:
    - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300 }
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
  containers:
    - name: overseerr
      image: lscr.io/linuxserver/overseerr:v1.35.0-ls159
      imagePullPolicy: IfNotPresent
      envFrom: [ { configMapRef: { name: media-common-config } } ]
      env: [ { name: HOST, value: localhost }, { name: PORT, value: "5056" } ]
      ports: [ { name: http, containerPort: 5055, protocol: TCP } ]
      resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { cpu: "1", memory: 1Gi } }
      terminationMessagePolicy: FallbackToLogsOnError
      startupProbe:
        httpGet: { path: /api/v1/settings/public, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 120
      livenessProbe:
        httpGet: { path: /api/v1/settings/public, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 30
        timeoutSeconds: 10
        failureThreshold: 5
      readinessProbe:
        httpGet: { path: /api/v1/settings/public, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 3
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ ALL ], add: [ CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID ] }
      volumeMounts: [ { name: config, mountPath: /config, subPath: overseerr } ]
  volumes:
    - { name: config, persistentVolumeClaim: { claimName: media-configs } }
    - { name: wiring, configMap: { name: media-wiring, defaultMode: 292 } }
restricted:
  serviceAccountName: radarr
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 60
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  hostname: radarr
  tolerations:
    - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300 }
    - key: node.kubernetes.io/unreachable
      operator: Exists
      effect: NoExecute
      tolerationSeconds: 300
  containers:
    - name: radarr
      image: lscr.io/linuxserver/radarr:7.1.2.11103-ls333
      imagePullPolicy: IfNotPresent
      envFrom: [ { configMapRef: { name: media-common-config } } ]
      env:
        - { name: RADARR__AUTH__METHOD, value: Forms }
        - { name: RADARR__AUTH__REQUIRED, value: Enabled }
        - { name: S6_YES_I_WANT_A_WORLD_WRITABLE_RUN_BECAUSE_KUBERNETES, value: "1" }
        - name: RADARR__AUTH__APIKEY
          valueFrom: { secretKeyRef: { name: media-stack-secrets, key: radarr-api-key } }
      ports: [ { name: http, containerPort: 7878, protocol: TCP } ]
      resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { cpu: "2", memory: 1Gi } }
      terminationMessagePolicy: FallbackToLogsOnError
      startupProbe:
        httpGet: { path: /ping, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 120
      livenessProbe:
        httpGet: { path: /ping, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 30
        timeoutSeconds: 10
        failureThreshold: 5
      readinessProbe:
        httpGet: { path: /ping, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 3
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
      volumeMounts:
        - { name: config, mountPath: /config, subPath: radarr }
        - { name: media, mountPath: /data }
        - { name: run, mountPath: /run }
  volumes:
    - { name: config, persistentVolumeClaim: { claimName: media-configs } }
    - { name: media, persistentVolumeClaim: { claimName: media-storage } }
    - { name: run, emptyDir: { medium: Memory, sizeLimit: 16Mi } }
clusterIp:
  - type: ClusterIP
    selector:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
    ports: [ { name: http, port: 7878, targetPort: http, protocol: TCP } ]
  - podSelector: { matchLabels: { app.kubernetes.io/name: radarr, app.kubernetes.io/part-of: media-stack } }
    policyTypes: [ Ingress, Egress ]
    ingress:
      - from:
          - podSelector: { matchLabels: { app.kubernetes.io/name: prowlarr, app.kubernetes.io/part-of: media-stack } }
          - podSelector: { matchLabels: { app.kubernetes.io/name: overseerr, app.kubernetes.io/part-of: media-stack } }
          - podSelector:
              matchLabels: { app.kubernetes.io/name: media-wiring, app.kubernetes.io/part-of: media-stack }
          - podSelector:
              matchLabels: { app.kubernetes.io/name: media-exporters, app.kubernetes.io/part-of: media-stack }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } }
            podSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
            podSelector: { matchLabels: { app.kubernetes.io/name: blackbox-exporter } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
            podSelector: { matchLabels: { app.kubernetes.io/name: status-page } }
        ports: [ { port: 7878, protocol: TCP } ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: prowlarr, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 9696, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: qbittorrent, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 8080, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: sabnzbd, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 8080, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: plex, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 32400, protocol: TCP } ]
      - to:
          - ipBlock:
              cidr: 0.0.0.0/0
              except: [ 10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 ]
