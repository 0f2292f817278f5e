- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: backend-canary, app.kubernetes.io/part-of: apps } }
    policyTypes: [ Ingress, Egress ]
    ingress:
      - from:
          - podSelector: { matchLabels: { app.kubernetes.io/name: worker, app.kubernetes.io/part-of: apps } }
          - podSelector: { matchLabels: { app.kubernetes.io/name: report, app.kubernetes.io/part-of: apps } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } }
            podSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
            podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
            podSelector: { matchLabels: { app.kubernetes.io/name: blackbox-exporter } }
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
            podSelector: { matchLabels: { app.kubernetes.io/name: status-page } }
        ports: [ { port: 8000, protocol: TCP }, { port: 6881, protocol: TCP }, { port: 53, protocol: UDP } ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to: [ { podSelector: { matchLabels: { app.kubernetes.io/name: web, app.kubernetes.io/part-of: apps } } } ]
        ports: [ { port: 8080, protocol: TCP } ]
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
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: backend-canary-before
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary-before
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    podSelector: { matchLabels: { app.kubernetes.io/name: backend-canary-before, app.kubernetes.io/part-of: apps } }
    policyTypes: [ Ingress, Egress ]
    egress:
      - to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
      - to: [ { podSelector: { matchLabels: { app.kubernetes.io/name: web, app.kubernetes.io/part-of: apps } } } ]
        ports: [ { port: 8080, protocol: TCP } ]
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
  kind: Job
  metadata:
    name: backend-canary-before
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary-before
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file, pulumi.com/replaceUnready: "true" }
  spec:
    backoffLimit: 2
    template:
      metadata:
        labels:
          app.kubernetes.io/name: backend-canary-before
          app.kubernetes.io/part-of: apps
          app.kubernetes.io/component: app
          app.kubernetes.io/version: 1.9.0
        annotations: { checksum/config: 88e1a11940f15cfa, checksum/secrets: of secrets }
      spec:
        serviceAccountName: backend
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
        initContainers:
          - name: wait
            image: docker.io/busybox:1.38.0
            imagePullPolicy: IfNotPresent
            command: [ sleep, "5" ]
            resources: { requests: { cpu: 100m, memory: 512Mi }, limits: { memory: 1Gi } }
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] }, runAsUser: 65534 }
        restartPolicy: Never
        containers:
          - name: backend-canary-before
            image: ghcr.io/acme/backend:1.9.0
            imagePullPolicy: IfNotPresent
            command: [ npm, run, migrate ]
            env:
              - { name: PAYMENT_KEY, valueFrom: { secretKeyRef: { name: backend, key: PAYMENT_KEY } } }
              - { name: LOG_LEVEL, value: info }
              - { name: WORKERS, value: "2" }
            resources: { requests: { cpu: 100m, memory: 512Mi }, limits: { memory: 1Gi } }
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
            volumeMounts:
              - { name: data-0, mountPath: /data }
              - name: files
                mountPath: /etc/app/config.toml
                subPath: etc_app_config.toml
                readOnly: true
        volumes:
          - { name: data-0, persistentVolumeClaim: { claimName: backend-data } }
          - { name: files, configMap: { name: backend } }
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    strategy: { type: RollingUpdate, rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
    selector: { matchLabels: { app.kubernetes.io/name: backend-canary, app.kubernetes.io/part-of: apps } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: backend-canary
          app.kubernetes.io/part-of: apps
          app.kubernetes.io/component: app
          app.kubernetes.io/version: 1.9.0
        annotations: { checksum/config: 88e1a11940f15cfa, checksum/secrets: of secrets }
      spec:
        serviceAccountName: backend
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
        topologySpreadConstraints:
          - maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: ScheduleAnyway
            labelSelector: { matchLabels: { app.kubernetes.io/name: backend-canary, app.kubernetes.io/part-of: apps } }
            matchLabelKeys: [ pod-template-hash ]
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
          - name: backend-canary
            image: ghcr.io/acme/backend:1.9.0
            imagePullPolicy: IfNotPresent
            command: [ node, server.js ]
            args: [ --verbose ]
            env:
              - { name: PAYMENT_KEY, valueFrom: { secretKeyRef: { name: backend, key: PAYMENT_KEY } } }
              - { name: LOG_LEVEL, value: info }
              - { name: WORKERS, value: "2" }
            ports:
              - { name: http, containerPort: 8000, protocol: TCP }
              - { name: torrent, containerPort: 6881, protocol: TCP }
              - { name: dns, containerPort: 53, protocol: UDP }
            resources: { requests: { cpu: 100m, memory: 512Mi }, limits: { memory: 1Gi } }
            terminationMessagePolicy: FallbackToLogsOnError
            startupProbe:
              httpGet: { path: /healthz, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 5
              timeoutSeconds: 5
              failureThreshold: 120
            livenessProbe:
              httpGet: { path: /healthz, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 30
              timeoutSeconds: 10
              failureThreshold: 5
            readinessProbe:
              httpGet: { path: /healthz, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 10
              timeoutSeconds: 5
              failureThreshold: 3
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] } }
            volumeMounts:
              - { name: data-0, mountPath: /data }
              - name: files
                mountPath: /etc/app/config.toml
                subPath: etc_app_config.toml
                readOnly: true
            lifecycle: { preStop: { sleep: { seconds: 5 } } }
        volumes:
          - { name: data-0, persistentVolumeClaim: { claimName: backend-data } }
          - { name: files, configMap: { name: backend } }
- apiVersion: v1
  kind: Service
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    type: ClusterIP
    selector:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
    ports:
      - { name: http, port: 8000, targetPort: http, protocol: TCP }
      - { name: torrent, port: 6881, targetPort: torrent, protocol: TCP }
      - { name: dns, port: 53, targetPort: dns, protocol: UDP }
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: backend-canary }
    minReplicas: 1
    maxReplicas: 5
    metrics: [ { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } } ]
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    maxUnavailable: 1
    selector:
      matchLabels:
        app.kubernetes.io/name: backend-canary
        app.kubernetes.io/part-of: apps
        app.kubernetes.io/component: app
    unhealthyPodEvictionPolicy: AlwaysAllow
- apiVersion: monitoring.coreos.com/v1
  kind: PodMonitor
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend-canary
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.9.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    selector: { matchLabels: { app.kubernetes.io/name: backend-canary, app.kubernetes.io/part-of: apps } }
    podMetricsEndpoints: [ { port: http, path: /metrics } ]
- apiVersion: traefik.io/v1alpha1
  kind: TraefikService
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    weighted:
      services: [ { name: backend, port: 8000, weight: 90 }, { name: backend-canary, port: 8000, weight: 10 } ]
      sticky: { cookie: { secure: true, httpOnly: true } }
- apiVersion: traefik.io/v1alpha1
  kind: IngressRoute
  metadata:
    name: backend-canary
    namespace: apps
    labels:
      app.kubernetes.io/name: backend
      app.kubernetes.io/part-of: apps
      app.kubernetes.io/component: app
      app.kubernetes.io/version: 1.8.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: One of bramble:apps in the stack file }
  spec:
    entryPoints: [ websecure ]
    routes:
      - kind: Rule
        match: Host(`api.home.example.org`)
        priority: 60
        middlewares: [ { name: gate } ]
        services: [ { kind: TraefikService, name: backend-canary } ]
    tls: { secretName: api-tls }
