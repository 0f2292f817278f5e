- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: jaeger
    namespace: tracing
    labels:
      app.kubernetes.io/name: jaeger
      app.kubernetes.io/part-of: tracing
      app.kubernetes.io/component: trace-store
      app.kubernetes.io/version: 2.20.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: "Takes traces by OTLP, keeps and shows them" }
  automountServiceAccountToken: false
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: jaeger
    namespace: tracing
    labels:
      app.kubernetes.io/name: jaeger
      app.kubernetes.io/part-of: tracing
      app.kubernetes.io/component: trace-store
      app.kubernetes.io/version: 2.20.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: "Takes traces by OTLP, keeps and shows them", pulumi.com/skipAwait: "true" }
  spec: { accessModes: [ ReadWriteOnce ], resources: { requests: { storage: 5Gi } } }
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: jaeger
    namespace: tracing
    labels:
      app.kubernetes.io/name: jaeger
      app.kubernetes.io/part-of: tracing
      app.kubernetes.io/component: trace-store
      app.kubernetes.io/version: 2.20.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: "Takes traces by OTLP, keeps and shows them" }
  spec:
    replicas: 1
    revisionHistoryLimit: 3
    strategy: { type: Recreate }
    selector: { matchLabels: { app.kubernetes.io/name: jaeger, app.kubernetes.io/part-of: tracing } }
    template:
      metadata:
        labels:
          app.kubernetes.io/name: jaeger
          app.kubernetes.io/part-of: tracing
          app.kubernetes.io/component: trace-store
          app.kubernetes.io/version: 2.20.0
        annotations: { checksum/config: 9c92ec91d88ec65d }
      spec:
        serviceAccountName: jaeger
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 60
        securityContext:
          runAsNonRoot: true
          runAsUser: 10001
          runAsGroup: 10001
          fsGroup: 10001
          fsGroupChangePolicy: OnRootMismatch
          seccompProfile: { type: RuntimeDefault }
        shareProcessNamespace: true
        initContainers:
          - name: size-limit
            image: docker.io/busybox:1.38.0
            command:
              - sh
              - -c
              - |
                #!/bin/sh
                set -eu
                folder=$1
                limit=$2
                discarded=$folder/keys.discarded
                finish() {
                  rm -rf "$folder/values"
                  for maps in /proc/[0-9]*/maps; do
                    if grep -qsF "$folder/" "$maps"; then
                      kill -KILL "$(basename "${maps%/maps}")" || true
                    fi
                  done
                  rm -rf "$discarded"
                }
                trap 'exit 0' TERM
                while :; do
                  used=$(du -sk "$folder" 2>/dev/null | cut -f 1)
                  if [ ! -d "$discarded" ] && [ -d "$folder/keys" ] && [ "${used:?cannot measure $folder}" -gt $((limit * 9 / 10)) ]; then
                    mv "$folder/keys" "$discarded"
                    echo "deleted all $used KiB of traces: platform.tracing.storage is used up"
                  fi
                  [ ! -d "$discarded" ] || finish
                  sleep 10 &
                  wait $!
                done
              - size-limit
              - /data
              - "5242880"
            securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ ALL ] } }
            volumeMounts: [ { name: data, mountPath: /data } ]
            restartPolicy: Always
            resources: { requests: { cpu: 5m, memory: 8Mi }, limits: { memory: 32Mi } }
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
          - name: jaeger
            image: docker.io/jaegertracing/jaeger:2.20.0
            imagePullPolicy: IfNotPresent
            args: [ --config=/etc/jaeger/config.yaml ]
            env: [ { name: GOMEMLIMIT, value: 256MiB }, { name: OTEL_TRACES_SAMPLER, value: always_off } ]
            ports:
              - { name: query, containerPort: 16686, protocol: TCP }
              - { name: otlp-grpc, containerPort: 4317, protocol: TCP }
              - { name: otlp-http, containerPort: 4318, protocol: TCP }
              - { name: metrics, containerPort: 8888, protocol: TCP }
              - { name: health, containerPort: 13133, protocol: TCP }
            resources: { requests: { cpu: 20m, memory: 96Mi }, limits: { memory: 512Mi } }
            terminationMessagePolicy: FallbackToLogsOnError
            startupProbe:
              httpGet: { path: /status, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 5
              timeoutSeconds: 5
              failureThreshold: 120
            livenessProbe:
              httpGet: { path: /status, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 30
              timeoutSeconds: 10
              failureThreshold: 5
            readinessProbe:
              httpGet: { path: /status, port: health, httpHeaders: [ { name: Host, value: localhost } ] }
              periodSeconds: 10
              timeoutSeconds: 5
              failureThreshold: 3
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ ALL ] }, readOnlyRootFilesystem: true }
            volumeMounts:
              - { name: data, mountPath: /data }
              - name: files
                mountPath: /etc/jaeger/config.yaml
                subPath: etc_jaeger_config.yaml
                readOnly: true
        volumes:
          - { name: data, persistentVolumeClaim: { claimName: jaeger } }
          - { name: files, configMap: { name: jaeger } }
- apiVersion: v1
  kind: Service
  metadata:
    name: jaeger
    namespace: tracing
    labels:
      app.kubernetes.io/name: jaeger
      app.kubernetes.io/part-of: tracing
      app.kubernetes.io/component: trace-store
      app.kubernetes.io/version: 2.20.0
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: "Takes traces by OTLP, keeps and shows them" }
  spec:
    type: ClusterIP
    selector:
      app.kubernetes.io/name: jaeger
      app.kubernetes.io/part-of: tracing
      app.kubernetes.io/component: trace-store
    ports:
      - { name: query, port: 16686, targetPort: query, protocol: TCP }
      - { name: otlp-grpc, port: 4317, targetPort: otlp-grpc, protocol: TCP }
      - { name: otlp-http, port: 4318, targetPort: otlp-http, protocol: TCP }
      - { name: metrics, port: 8888, targetPort: metrics, protocol: TCP }
      - { name: health, port: 13133, targetPort: health, protocol: TCP }
