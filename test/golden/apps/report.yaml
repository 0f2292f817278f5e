- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: report
    namespace: apps
    labels:
      app.kubernetes.io/name: report
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  automountServiceAccountToken: false
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: report
    namespace: apps
    labels:
      app.kubernetes.io/name: report
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: report, app.kubernetes.io/part-of: apps } }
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
- apiVersion: batch/v1
  kind: CronJob
  metadata:
    name: report
    namespace: apps
    labels:
      app.kubernetes.io/name: report
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    schedule: 15 3 1 * *
    concurrencyPolicy: Forbid
    startingDeadlineSeconds: 600
    successfulJobsHistoryLimit: 2
    failedJobsHistoryLimit: 2
    jobTemplate:
      spec:
        backoffLimit: 2
        template:
          metadata:
            labels:
              app.kubernetes.io/name: report
              app.kubernetes.io/part-of: apps
              app.kubernetes.io/component: app
              app.kubernetes.io/version: 1.8.0
            annotations: {}
          spec:
            serviceAccountName: report
            automountServiceAccountToken: false
            enableServiceLinks: false
            terminationGracePeriodSeconds: 60
            securityContext:
              runAsNonRoot: true
              fsGroup: 1000
              fsGroupChangePolicy: OnRootMismatch
              seccompProfile: { type: RuntimeDefault }
            initContainers:
              - name: wait
                image: docker.io/busybox:1.38.0
                imagePullPolicy: IfNotPresent
                command: [ sleep, "5" ]
                resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 256Mi } }
                terminationMessagePolicy: FallbackToLogsOnError
                securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] }, runAsUser: 65534 }
            restartPolicy: Never
            containers:
              - name: report
                image: ghcr.io/acme/report:1.8.0
                imagePullPolicy: IfNotPresent
                args: [ --monthly ]
                resources: { requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 256Mi } }
                terminationMessagePolicy: FallbackToLogsOnError
                securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
