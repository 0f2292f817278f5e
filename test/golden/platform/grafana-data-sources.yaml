metadata:
  name: bramble-data-sources
  namespace: monitoring
  labels:
    grafana_datasource: "1"
    app.kubernetes.io/name: bramble-data-sources
    app.kubernetes.io/component: data-sources
    app.kubernetes.io/part-of: platform
    app.kubernetes.io/managed-by: pulumi
data:
  datasource_bramble.yaml: |
    apiVersion: 1
    prune: true
    datasources:
      - name: Loki
        uid: loki
        type: loki
        access: proxy
        url: http://loki.loki.svc:3100
        jsonData:
          derivedFields:
            - name: TraceID
              matcherRegex: '[Tt]race_?[Ii][Dd]["=: ]+([0-9a-f]{16,32})'
              url: $${__value.raw}
              urlDisplayLabel: Trace
              datasourceUid: jaeger
      - name: Jaeger
        uid: jaeger
        type: jaeger
        access: proxy
        url: http://jaeger.tracing.svc:16686
        jsonData:
          nodeGraph:
            enabled: true
          tracesToMetrics:
            datasourceUid: prometheus
            spanStartTimeShift: -30m
            spanEndTimeShift: 30m
            tags:
              - key: service.name
                value: container
            queries:
              - name: Processor time
                query: sum(rate(container_cpu_usage_seconds_total{$$__tags}[5m])) by (pod)
              - name: Memory
                query: sum(container_memory_working_set_bytes{$$__tags}) by (pod)
          tracesToLogsV2:
            datasourceUid: loki
            spanStartTimeShift: -5m
            spanEndTimeShift: 5m
            filterByTraceID: true
            tags:
              - key: service.name
                value: app
