- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: worker
    namespace: apps
    labels:
      app.kubernetes.io/name: worker
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  automountServiceAccountToken: false
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: worker
    namespace: apps
    labels:
      app.kubernetes.io/name: worker
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: worker, app.kubernetes.io/part-of: apps } }
    policyTypes: [ Ingress, Egress ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to:
          - podSelector: { matchLabels: { app.kubernetes.io/name: backend, app.kubernetes.io/part-of: apps } }
        ports: [ { port: 8000, protocol: TCP }, { port: 6881, protocol: TCP }, { port: 53, protocol: UDP } ]
      - to:
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } }
            podSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
        ports: [ { port: 8443, protocol: TCP } ]
      - to:
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: tracing } }
            podSelector: { matchLabels: { app.kubernetes.io/name: jaeger } }
        ports: [ { port: 4317, protocol: TCP }, { port: 4318, protocol: TCP } ]
      - to:
          - ipBlock:
              cidr: 0.0.0.0/0
              except: [ 10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 ]
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: worker
    namespace: apps
    labels:
      app.kubernetes.io/name: worker
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    minReadySeconds: 10
    strategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
    selector: { matchLabels: { app.kubernetes.io/name: worker, app.kubernetes.io/part-of: apps } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: worker
          app.kubernetes.io/part-of: apps
          app.kubernetes.io/component: app
          app.kubernetes.io/version: 1.8.0
        annotations: { checksum/secrets: of secrets }
      spec:
        serviceAccountName: worker
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 60
        securityContext:
          runAsNonRoot: true
          fsGroup: 1000
          fsGroupChangePolicy: OnRootMismatch
          seccompProfile: { type: RuntimeDefault }
        tolerations:
          - key: node.kubernetes.io/not-ready
            operator: Exists
            effect: NoExecute
            tolerationSeconds: 30
          - key: node.kubernetes.io/unreachable
            operator: Exists
            effect: NoExecute
            tolerationSeconds: 30
        containers:
          - name: worker
            image: ghcr.io/acme/worker:1.8.0
            imagePullPolicy: IfNotPresent
            env: [ { name: STRIPE_KEY, valueFrom: { secretKeyRef: { name: worker, key: STRIPE_KEY } } } ]
            resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 256Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
