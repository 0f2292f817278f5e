deploymentMode: Monolithic
loki:
  auth_enabled: false
  commonConfig: { replication_factor: 1, ring: { kvstore: { store: inmemory } } }
  storage: { type: filesystem }
  schemaConfig:
    configs:
      - from: 2024-04-01
        store: tsdb
        object_store: filesystem
        schema: v13
        index: { prefix: loki_index_, period: 24h }
  limits_config:
    retention_period: 168h
    ingestion_rate_mb: 2
    ingestion_burst_size_mb: 4
    per_stream_rate_limit: 1MB
    per_stream_rate_limit_burst: 2MB
    max_global_streams_per_user: 2000
    max_line_size_truncate: true
    split_queries_by_interval: 1h
    max_query_parallelism: 8
    tsdb_max_query_parallelism: 8
  querier: { max_concurrent: 2 }
  ingester: { wal: { flush_on_shutdown: true, replay_memory_ceiling: 256MB, disk_full_threshold: 0.88 } }
  compactor: { retention_enabled: true, delete_request_store: filesystem }
  analytics: { reporting_enabled: false }
sidecar: { rules: { enabled: false } }
serviceAccount: { automountServiceAccountToken: false }
singleBinary:
  replicas: 1
  automountServiceAccountToken: false
  sidecar: false
  persistence: { enabled: true, size: 10Gi }
  resources: { requests: { cpu: 45m, memory: 184Mi }, limits: { memory: 768Mi } }
  extraContainers:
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
          chunks=$folder/chunks/fake
          measure() {
            report=$(du -sk "$folder" 2>&1 | sed '/No such file or directory/d; /lost+found/d')
            used=$(echo "$report" | awk '/^[0-9]/ { print $1 }')
            unread=$(echo "$report" | awk '/^du:/ && !seen++')
            : "${used:?cannot measure $folder}"
            disk=$(stat -f -c '%b %a %S' "$folder")
            set -- $disk
            blocks=$1 available=$2 block_size=$3
            free=$((available * block_size / 1024))
            tenth=$((blocks * block_size / 10240))
            reserve=$((tenth + (tenth < 2097152 ? tenth : 2097152)))
          }
          list_chunks() {
            find "$chunks" -type f -exec stat -c '%Y %b %n' {} + 2>/dev/null
          }
          delete_listed() {
            left=$excess
            while [ "$left" -gt 0 ] && read -r _ size path; do
              rm -f "$path" || exit
              left=$((left - size / 2))
            done
            echo "$left"
          }
          delete_oldest() {
            while [ "$excess" -gt 0 ]; do
              oldest=$(list_chunks | awk 'NR == 1 || $1 < min { min = $1 } END { print min }')
              [ -n "$oldest" ] || return 0
              excess=$(list_chunks | awk -v end=$((oldest + 86400)) '$1 < end' | sort -n | delete_listed)
            done
          }
          trap 'exit 0' TERM
          while :; do
            measure
            [ -z "$unread" ] || echo "some logs are neither counted nor deleted: $unread"
            if [ -z "${held:-}" ] || [ "$free" -ge "$reserve" ]; then held=$used; fi
            allowed=$((used + free - reserve))
            allowed=$((allowed > held ? allowed : held))
            reason="the disk is nearly full"
            if [ "$limit" -le "$allowed" ]; then
              allowed=$limit
              reason="platform.logging.storage is used up"
            fi
            excess=$((used - allowed))
            if [ "$excess" -gt 0 ]; then
              delete_oldest
              deleted=$((used - allowed - excess))
              [ "$deleted" -eq 0 ] || echo "deleted the oldest $deleted KiB of logs: $reason"
              [ "$excess" -le 0 ] || [ -n "$unread" ] || echo "Loki's other files use $excess KiB too much: $reason"
            fi
            seconds=$(((allowed - used) / 4096))
            sleep $((seconds < 30 ? 30 : seconds > 300 ? 300 : seconds)) &
            wait $!
          done
        - size-limit
        - /var/loki
        - "10485760"
      securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ ALL ] } }
      volumeMounts: [ { name: storage, mountPath: /var/loki } ]
      resources: { requests: { cpu: 5m, memory: 8Mi }, limits: { memory: 256Mi } }
read: { replicas: 0 }
write: { replicas: 0 }
backend: { replicas: 0 }
chunksCache: { enabled: false }
resultsCache: { enabled: false }
gateway: { enabled: false }
lokiCanary: { enabled: false }
test: { enabled: false }
