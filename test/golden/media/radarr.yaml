- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: radarr
    namespace: media
    labels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
      app.kubernetes.io/version: 7.1.2.11103-ls333
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Finds films, has them downloaded and files them in the library
      argocd.argoproj.io/sync-wave: "2"
      link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
  automountServiceAccountToken: false
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: radarr
    namespace: media
    labels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
      app.kubernetes.io/version: 7.1.2.11103-ls333
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Finds films, has them downloaded and files them in the library
      argocd.argoproj.io/sync-wave: "2"
      link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: radarr, app.kubernetes.io/part-of: media-stack } }
    policyTypes: [ Ingress, Egress ]
    ingress: [ { ports: [ { port: 7878, protocol: TCP } ] } ]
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
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: radarr
    namespace: media
    labels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
      app.kubernetes.io/version: 7.1.2.11103-ls333
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Finds films, has them downloaded and files them in the library
      argocd.argoproj.io/sync-wave: "2"
      link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    strategy: { type: Recreate }
    selector: { matchLabels: { app.kubernetes.io/name: radarr, app.kubernetes.io/part-of: media-stack } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: radarr
          app.kubernetes.io/part-of: media-stack
          app.kubernetes.io/component: library-manager
          app.kubernetes.io/version: 7.1.2.11103-ls333
        annotations: { checksum/config: a67d6569a846a340 }
      spec:
        serviceAccountName: radarr
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 60
        securityContext: { fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, seccompProfile: { type: RuntimeDefault } }
        hostname: radarr
        tolerations:
          - key: node.kubernetes.io/not-ready
            operator: Exists
            effect: NoExecute
            tolerationSeconds: 300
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
            securityContext:
              allowPrivilegeEscalation: false
              capabilities: { drop: [ ALL ], add: [ CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID ] }
            volumeMounts: [ { name: config, mountPath: /config, subPath: radarr }, { name: media, mountPath: /data } ]
        volumes:
          - { name: config, persistentVolumeClaim: { claimName: media-configs } }
          - { name: media, persistentVolumeClaim: { claimName: media-storage } }
- apiVersion: v1
  kind: Service
  metadata:
    name: radarr
    namespace: media
    labels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
      app.kubernetes.io/version: 7.1.2.11103-ls333
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Finds films, has them downloaded and files them in the library
      argocd.argoproj.io/sync-wave: "2"
      link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
      pulumi.com/skipAwait: "true"
      metallb.io/loadBalancerIPs: 10.69.1.156
  spec:
    type: LoadBalancer
    allocateLoadBalancerNodePorts: false
    selector:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: library-manager
    ports: [ { name: http, port: 7878, targetPort: http, protocol: TCP } ]
