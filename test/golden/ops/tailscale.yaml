- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: tailscale-1
    namespace: ops
    labels:
      app.kubernetes.io/name: tailscale-1
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: remote-access
      app.kubernetes.io/version: v1.106.6
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Brings the apps to devices that are away from home }
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    strategy: { type: Recreate }
    selector: { matchLabels: { app.kubernetes.io/name: tailscale-1, app.kubernetes.io/part-of: ops } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: tailscale-1
          app.kubernetes.io/part-of: ops
          app.kubernetes.io/component: remote-access
          app.kubernetes.io/version: v1.106.6
        annotations: {}
      spec:
        serviceAccountName: tailscale-1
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
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                podAffinityTerm:
                  topologyKey: kubernetes.io/hostname
                  labelSelector: { matchLabels: { app.kubernetes.io/component: remote-access } }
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
          - name: tailscale-1
            image: ghcr.io/tailscale/tailscale:v1.106.6
            imagePullPolicy: IfNotPresent
            env:
              - { name: TS_HOSTNAME, value: home-tailscale-1 }
              - { name: TS_ROUTES, value: "10.69.1.150/32,10.69.1.151/32" }
              - { name: TS_AUTHKEY, value: file:/auth/authKey }
              - { name: TS_AUTH_ONCE, value: "true" }
              - { name: TS_STATE_DIR, value: /state }
              - { name: TS_KUBE_SECRET, value: "" }
              - { name: TS_ENABLE_HEALTH_CHECK, value: "true" }
            ports: [ { name: health, containerPort: 9002, protocol: TCP } ]
            resources: { requests: { cpu: 10m, memory: 48Mi }, limits: { memory: 128Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            startupProbe:
              httpGet: { path: /healthz, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 5
              timeoutSeconds: 5
              failureThreshold: 120
            livenessProbe:
              httpGet: { path: /healthz, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 30
              timeoutSeconds: 10
              failureThreshold: 5
            readinessProbe:
              httpGet: { path: /healthz, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 10
              timeoutSeconds: 5
              failureThreshold: 3
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
            volumeMounts: [ { name: state, mountPath: /state }, { name: auth, mountPath: /auth, readOnly: true } ]
        volumes:
          - { name: state, persistentVolumeClaim: { claimName: tailscale-1 } }
          - { name: auth, secret: { secretName: tailscale } }
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: tailscale-1
    namespace: ops
    labels:
      app.kubernetes.io/name: tailscale-1
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: remote-access
      app.kubernetes.io/version: v1.106.6
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Brings the apps to devices that are away from home, pulumi.com/skipAwait: "true" }
  spec: { accessModes: [ ReadWriteOnce ], resources: { requests: { storage: 100Mi } } }
- apiVersion: v1
  kind: Service
  metadata:
    name: tailscale-1
    namespace: ops
    labels:
      app.kubernetes.io/name: tailscale-1
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: remote-access
      app.kubernetes.io/version: v1.106.6
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Brings the apps to devices that are away from home }
  spec:
    type: ClusterIP
    selector:
      app.kubernetes.io/name: tailscale-1
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: remote-access
    ports: [ { name: health, port: 9002, targetPort: health, protocol: TCP } ]
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: tailscale-1
    namespace: ops
    labels:
      app.kubernetes.io/name: tailscale-1
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: remote-access
      app.kubernetes.io/version: v1.106.6
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Brings the apps to devices that are away from home }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: tailscale-1, app.kubernetes.io/part-of: ops } }
    policyTypes: [ Ingress, Egress ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to:
          - ipBlock:
              cidr: 0.0.0.0/0
              except: [ 10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 ]
      - { ports: [ { protocol: UDP } ] }
      - to:
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } }
            podSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
        ports: [ { port: 8000, protocol: TCP }, { port: 8443, protocol: TCP } ]
      - to:
          - namespaceSelector: {}
            podSelector: { matchLabels: { app.kubernetes.io/name: name-server, app.kubernetes.io/part-of: ops } }
        ports: [ { port: 53, protocol: TCP }, { port: 53, protocol: UDP } ]
