- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: media-wiring
    namespace: media
    labels:
      app.kubernetes.io/name: media-wiring
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: wiring
      app.kubernetes.io/version: 26.15.1-alpine3.25
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells the apps each other's addresses and keys, argocd.argoproj.io/sync-wave: "5" }
  automountServiceAccountToken: false
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: media-wiring
    namespace: media
    labels:
      app.kubernetes.io/name: media-wiring
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: wiring
      app.kubernetes.io/version: 26.15.1-alpine3.25
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Tells the apps each other's addresses and keys, argocd.argoproj.io/sync-wave: "5" }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: media-wiring, app.kubernetes.io/part-of: media-stack } }
    policyTypes: [ Ingress, Egress ]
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
          - podSelector: { matchLabels: { app.kubernetes.io/name: radarr, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 7878, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: sonarr, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 8989, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: lidarr, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 8686, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: overseerr, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 5055, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: plex, app.kubernetes.io/part-of: media-stack } }
        ports: [ { port: 32400, protocol: TCP } ]
- apiVersion: batch/v1
  kind: Job
  metadata:
    name: media-wiring
    namespace: media
    labels:
      app.kubernetes.io/name: media-wiring
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/component: wiring
      app.kubernetes.io/version: 26.15.1-alpine3.25
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Tells the apps each other's addresses and keys
      argocd.argoproj.io/sync-wave: "5"
      pulumi.com/replaceUnready: "true"
  spec:
    backoffLimit: 2
    template:
      metadata:
        labels:
          app.kubernetes.io/name: media-wiring
          app.kubernetes.io/part-of: media-stack
          app.kubernetes.io/component: wiring
          app.kubernetes.io/version: 26.15.1-alpine3.25
        annotations: { checksum/config: (digest) }
      spec:
        serviceAccountName: media-wiring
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
        activeDeadlineSeconds: 1800
        restartPolicy: Never
        containers:
          - name: media-wiring
            image: docker.io/library/node:26.15.1-alpine3.25
            imagePullPolicy: IfNotPresent
            command: [ node, /wiring/main.ts, /wiring ]
            env:
              - name: PROWLARR_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: prowlarr-api-key } }
              - name: QBITTORRENT_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: qbittorrent-password } }
              - name: SABNZBD_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: sabnzbd-api-key } }
              - name: RADARR_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: radarr-api-key } }
              - name: SONARR_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: sonarr-api-key } }
              - name: LIDARR_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: lidarr-api-key } }
              - name: OVERSEERR_KEY
                valueFrom: { secretKeyRef: { name: media-stack-secrets, key: overseerr-api-key } }
              - { name: WEB_KEY, valueFrom: { secretKeyRef: { name: media-web-login, key: password } } }
            resources: { requests: { cpu: 20m, memory: 64Mi }, limits: { cpu: "1", memory: 192Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] }, readOnlyRootFilesystem: true }
            volumeMounts:
              - { name: wiring, mountPath: /wiring, readOnly: true }
              - { name: media, mountPath: /data }
              - { name: plex, mountPath: /plex, readOnly: true, subPath: plex }
        volumes:
          - { name: wiring, configMap: { name: media-wiring, defaultMode: 292 } }
          - { name: media, persistentVolumeClaim: { claimName: media-storage } }
          - { name: plex, persistentVolumeClaim: { claimName: media-configs, readOnly: true } }
- apiVersion: v1
  kind: Secret
  metadata:
    name: media-web-login
    namespace: media
    labels:
      app.kubernetes.io/name: media-web-login
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Password of the apps' web pages, argocd.argoproj.io/sync-wave: "0" }
  type: Opaque
