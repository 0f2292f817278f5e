- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: blackbox-exporter
    namespace: ops
    labels:
      app.kubernetes.io/name: blackbox-exporter
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: prober
      app.kubernetes.io/version: v0.30.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Asks every address of the cluster for Prometheus whether it answers }
  automountServiceAccountToken: false
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: blackbox-exporter
    namespace: ops
    labels:
      app.kubernetes.io/name: blackbox-exporter
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: prober
      app.kubernetes.io/version: v0.30.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Asks every address of the cluster for Prometheus whether it answers }
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    strategy: { type: Recreate }
    selector: { matchLabels: { app.kubernetes.io/name: blackbox-exporter, app.kubernetes.io/part-of: ops } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: blackbox-exporter
          app.kubernetes.io/part-of: ops
          app.kubernetes.io/component: prober
          app.kubernetes.io/version: v0.30.0
        annotations: { checksum/config: 4d92f4f48dd64562 }
      spec:
        serviceAccountName: blackbox-exporter
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 60
        securityContext:
          runAsNonRoot: true
          runAsUser: 65534
          runAsGroup: 65534
          fsGroup: 65534
          fsGroupChangePolicy: OnRootMismatch
          seccompProfile: { type: RuntimeDefault }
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
          - name: blackbox-exporter
            image: quay.io/prometheus/blackbox-exporter:v0.30.0
            imagePullPolicy: IfNotPresent
            args: [ --config.file=/etc/blackbox/config.yml ]
            env: [ { name: GOMEMLIMIT, value: 48MiB } ]
            ports: [ { name: http, containerPort: 9115, protocol: TCP } ]
            resources: { requests: { cpu: 5m, memory: 16Mi }, limits: { memory: 64Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            startupProbe:
              httpGet: { path: /-/healthy, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 5
              timeoutSeconds: 5
              failureThreshold: 120
            livenessProbe:
              httpGet: { path: /-/healthy, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 30
              timeoutSeconds: 10
              failureThreshold: 5
            readinessProbe:
              httpGet: { path: /-/healthy, port: http, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 10
              timeoutSeconds: 5
              failureThreshold: 3
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] }, readOnlyRootFilesystem: true }
            volumeMounts:
              - name: files
                mountPath: /etc/blackbox/config.yml
                subPath: etc_blackbox_config.yml
                readOnly: true
        volumes: [ { name: files, configMap: { name: blackbox-exporter } } ]
- apiVersion: v1
  kind: Service
  metadata:
    name: blackbox-exporter
    namespace: ops
    labels:
      app.kubernetes.io/name: blackbox-exporter
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: prober
      app.kubernetes.io/version: v0.30.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Asks every address of the cluster for Prometheus whether it answers }
  spec:
    type: ClusterIP
    selector:
      app.kubernetes.io/name: blackbox-exporter
      app.kubernetes.io/part-of: ops
      app.kubernetes.io/component: prober
    ports: [ { name: http, port: 9115, targetPort: http, protocol: TCP } ]
