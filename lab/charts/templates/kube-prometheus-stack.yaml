{{/* Without Grafana, the admission webhook, and all of the chart's own rules but Watchdog. */}}
{{- $name := .Release.Name }}
{{- $here := .Release.Namespace }}
{{- $operator := .Values.prometheusOperator }}
{{- $reloader := $operator.prometheusConfigReloader }}
{{- $state := index .Values "kube-state-metrics" }}
{{- $node := index .Values "prometheus-node-exporter" }}
{{- $user := "{ runAsUser: 1000, runAsGroup: 2000, fsGroup: 2000, runAsNonRoot: true }" }}
{{- $account := "/var/run/secrets/kubernetes.io/serviceaccount" }}
{{- $class := print $name "-control-plane" }}

{{/* A Service that Prometheus scrapes. Takes a list: name, namespace, job, selector, ports and more of each endpoint. */}}
{{- define "scraped" }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ index . 0 }}, namespace: {{ index . 1 }}, labels: { jobLabel: {{ index . 2 }} } }
spec:
  selector: { {{ index . 3 }} }
  ports: [{{ range $port, $number := index . 4 }}{ name: {{ $port }}, port: {{ $number }} },{{ end }}]
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ index . 0 }} }
spec:
  jobLabel: jobLabel
  namespaceSelector: { matchNames: [{{ index . 1 }}] }
  selector: { matchLabels: { jobLabel: {{ index . 2 }} } }
  endpoints: [{{ range $port, $_ := index . 4 }}{{ merge (dict "port" $port) (index $ 5) | toJson }},{{ end }}]
{{- end }}

{{- include "account" (list . (print $name "-operator") "ClusterRole" (.Files.Get "operator-role.yaml" | fromYaml | dig "rules" nil | toJson)) }}
{{- $labels := print "app.kubernetes.io/name: " $name "-prometheus-operator, app.kubernetes.io/component: prometheus-operator" }}
{{- include "scraped" (list (print $name "-operator") $here (print $name "-operator") $labels (dict "http" 10250) dict) }}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }}-operator }
spec:
  selector: { matchLabels: { {{ $labels }} } }
  template:
    metadata: { labels: { {{ $labels }} } }
    spec:
      serviceAccountName: {{ $name }}-operator
      containers:
        - name: {{ $name }}
          image: quay.io/prometheus-operator/prometheus-operator:{{ $operator.image.tag }}
          args:
            - --kubelet-service=kube-system/{{ $name }}-kubelet
            - --localhost=127.0.0.1
            - --web.listen-address=:10250
            - --prometheus-config-reloader=quay.io/prometheus-operator/prometheus-config-reloader:{{ $reloader.image.tag }}
            - --config-reloader-cpu-request={{ $reloader.resources.requests.cpu }}
            - --config-reloader-cpu-limit=0
            - --config-reloader-memory-request={{ $reloader.resources.requests.memory }}
            - --config-reloader-memory-limit={{ $reloader.resources.limits.memory }}
          env: [{ name: GOGC, value: "30" }]
          readinessProbe: {{ merge (dict "httpGet" (dict "path" "/healthz" "port" 10250)) ($operator.readinessProbe | default dict) | toJson }}
          livenessProbe: {{ merge (dict "httpGet" (dict "path" "/healthz" "port" 10250)) ($operator.livenessProbe | default dict) | toJson }}
          resources: {{ toJson $operator.resources }}
          securityContext: {{ include "restricted" . }}

{{- include "account" (list . (print $name "-kube-state-metrics") "ClusterRole" `[{ apiGroups: ["*"], resources: ["*"], verbs: [list, watch] }]`) }}
{{- $labels = "app.kubernetes.io/name: kube-state-metrics" }}
{{- include "scraped" (list (print $name "-kube-state-metrics") $here "kube-state-metrics" $labels (dict "http" 8080) (dict "honorLabels" true)) }}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }}-kube-state-metrics }
spec:
  selector: { matchLabels: { {{ $labels }} } }
  template:
    metadata: { labels: { {{ $labels }} } }
    spec:
      serviceAccountName: {{ $name }}-kube-state-metrics
      containers:
        - name: kube-state-metrics
          image: registry.k8s.io/kube-state-metrics/kube-state-metrics:{{ $state.image.tag }}
          {{- with $state.metricAnnotationsAllowList }}
          args: [{{ print "--metric-annotations-allowlist=" (join "," .) | quote }}]
          {{- end }}
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { path: /readyz, port: 8081 }, timeoutSeconds: 5 }
          livenessProbe: {{ merge (dict "httpGet" (dict "path" "/livez" "port" 8080)) ($state.livenessProbe | default dict) (dict "timeoutSeconds" 5) | toJson }}
          resources: {{ toJson $state.resources }}
          securityContext: {{ include "restricted" . }}

{{- $labels = "app.kubernetes.io/name: prometheus-node-exporter" }}
{{- include "scraped" (list (print $name "-prometheus-node-exporter") $here "node-exporter" $labels (dict "http-metrics" 9100) $node.prometheus.monitor) }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: {{ $name }}-prometheus-node-exporter }
spec:
  selector: { matchLabels: { {{ $labels }} } }
  template:
    metadata: { labels: { {{ $labels }} } }
    spec:
      hostNetwork: true
      hostPID: true
      priorityClassName: {{ $node.priorityClassName }}
      tolerations: [{ effect: NoSchedule, operator: Exists }]
      containers:
        - name: node-exporter
          image: quay.io/prometheus/node-exporter:{{ $node.image.tag }}
          {{- $defaultArgs := list "--collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run/containerd/.+|var/lib/docker/.+|var/lib/kubelet/.+)($|/)" "--collector.filesystem.fs-types-exclude=^(autofs|binfmt_misc|bpf|cgroup2?|configfs|debugfs|devpts|devtmpfs|fusectl|hugetlbfs|iso9660|mqueue|nsfs|overlay|proc|procfs|pstore|rpc_pipefs|securityfs|selinuxfs|squashfs|sysfs|tracefs|erofs)$" }}
          args: {{ concat (list "--path.procfs=/host/proc" "--path.sysfs=/host/sys" "--path.rootfs=/host") $defaultArgs $node.extraArgs | toJson }}
          ports: [{ name: http-metrics, containerPort: 9100 }]
          readinessProbe: { httpGet: { port: 9100 } }
          livenessProbe: {{ merge (dict "httpGet" (dict "path" "/" "port" 9100)) ($node.livenessProbe | default dict) | toJson }}
          resources: {{ toJson $node.resources }}
          securityContext: {{ include "restricted" . }}
          volumeMounts:
            - { name: root, mountPath: /host, mountPropagation: HostToContainer, readOnly: true }
            {{- range $node.extraHostVolumeMounts }}
            - {{ pick . "name" "mountPath" "readOnly" | toJson }}
            {{- end }}
      volumes:
        - { name: root, hostPath: { path: / } }
        {{- range $node.extraHostVolumeMounts }}
        - { name: {{ .name }}, hostPath: { path: {{ .hostPath }}, type: {{ .type }} } }
        {{- end }}

{{- with .Values.alertmanager.alertmanagerSpec }}
{{- include "scraped" (list (print $name "-alertmanager") $here (print $name "-alertmanager") "app.kubernetes.io/name: alertmanager" (dict "http-web" 9093 "reloader-web" 8080) dict) }}
---
apiVersion: monitoring.coreos.com/v1
kind: Alertmanager
metadata: { name: {{ $name }}-alertmanager }
spec:
  image: quay.io/prometheus/alertmanager:{{ .image.tag }}
  version: {{ .image.tag }}
  portName: http-web
  securityContext: {{ $user }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app.kubernetes.io/name: alertmanager } } }
  {{- omit . "image" "useExistingSecret" | toYaml | nindent 2 }}
{{- end }}

{{- with .Values.prometheus.prometheusSpec }}
{{- include "account" (list $ (print $name "-prometheus") "ClusterRole" `[{ apiGroups: ["", discovery.k8s.io], resources: [nodes, nodes/metrics, services, endpoints, endpointslices, pods], verbs: [get, list, watch] }, { nonResourceURLs: [/metrics], verbs: [get] }]`) }}
{{- include "scraped" (list (print $name "-prometheus") $here (print $name "-prometheus") "app.kubernetes.io/name: prometheus" (dict "http-web" 9090 "reloader-web" 8080) dict) }}
---
apiVersion: v1
kind: Secret
metadata: { name: {{ $name }}-scrapes }
{{- $jobs := .additionalScrapeConfigs }}
data: { scrapes.yaml: {{ tpl (kindIs "string" $jobs | ternary $jobs (toYaml $jobs)) $ | b64enc }} }
---
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: { name: {{ $name }}-prometheus }
spec:
  image: quay.io/prometheus/prometheus:{{ .image.tag }}
  version: {{ .image.tag }}
  portName: http-web
  securityContext: {{ $user }}
  serviceAccountName: {{ $name }}-prometheus
  alerting: { alertmanagers: [{ namespace: {{ $here }}, name: {{ $name }}-alertmanager, port: http-web }] }
  additionalScrapeConfigs: { name: {{ $name }}-scrapes, key: scrapes.yaml }
  storage: {{ toJson .storageSpec }}
  {{- if $.Values.prometheus.controlPlaneScrapeClass.enabled }}
  scrapeClasses: [{ name: {{ $class }}, authorization: { type: Bearer, credentialsFile: {{ $account }}/token } }]
  {{- end }}
  {{- $rest := omit . "image" "additionalScrapeConfigs" "storageSpec" }}
  {{- range list "podMonitor" "probe" "rule" "scrapeConfig" "serviceMonitor" }}
  {{- $key := print . "SelectorNilUsesHelmValues" }}
  {{ . }}NamespaceSelector: {}
  {{ . }}Selector: { {{ if dig $key true $rest }}matchLabels: { release: {{ $name }} }{{ end }} }
  {{- $rest = omit $rest $key }}
  {{- end }}
  {{- toYaml $rest | nindent 2 }}
{{- end }}

{{- include "scraped" (list (print $name "-coredns") "kube-system" "coredns" "k8s-app: kube-dns" (dict "http-metrics" 9153) dict) }}
{{- if .Values.kubeEtcd.enabled }}
{{- include "scraped" (list (print $name "-kube-etcd") "kube-system" "kube-etcd" "" (dict "http-metrics" 2381) dict) }}
---
apiVersion: v1
kind: Endpoints
metadata: { name: {{ $name }}-kube-etcd, namespace: kube-system }
subsets:
  - addresses: [{{ range .Values.kubeEtcd.endpoints }}{ ip: {{ . }} },{{ end }}]
    ports: [{ name: http-metrics, port: 2381 }]
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ $name }}-apiserver }
spec:
  jobLabel: component
  scrapeClass: {{ $class }}
  namespaceSelector: { matchNames: [default] }
  selector: { matchLabels: { component: apiserver } }
  endpoints:
    - port: https
      scheme: https
      tlsConfig: { caFile: {{ $account }}/ca.crt, serverName: kubernetes }
      {{- toYaml .Values.kubeApiServer.serviceMonitor | nindent 6 }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ $name }}-kubelet }
spec:
  jobLabel: k8s-app
  scrapeClass: {{ $class }}
  namespaceSelector: { matchNames: [kube-system] }
  selector: { matchLabels: { k8s-app: kubelet } }
  endpoints:
    {{- $kubelet := .Values.kubelet.serviceMonitor }}
    {{- range list "/metrics" "/metrics/cadvisor" }}
    - port: https-metrics
      scheme: https
      path: {{ . }}
      interval: {{ $kubelet.interval }}
      honorLabels: true
      tlsConfig: { insecureSkipVerify: true }
      relabelings: [{ sourceLabels: [__metrics_path__], targetLabel: metrics_path }]
      {{- if eq . "/metrics" }}
      metricRelabelings: {{ toJson $kubelet.metricRelabelings }}
      {{- else }}
      {{- /* The real chart keeps neither limits nor cgroups that are not of a pod. */}}
      metricRelabelings:
        - { action: drop, sourceLabels: [__name__], regex: container_spec.* }
        - { action: drop, sourceLabels: [id, pod], regex: ".+;" }
      {{- end }}
    {{- end }}

{{- range .Values.prometheus.additionalPodMonitors }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: { name: {{ .name }} }
spec: {{ omit . "name" | toJson }}
{{- end }}
{{- range $key, $rules := .Values.additionalPrometheusRulesMap }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: {{ $name }}-{{ $key }} }
spec: {{ toJson $rules }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: {{ $name }}-general.rules }
spec:
  groups: [{ name: general.rules, rules: [{ alert: Watchdog, expr: vector(1), labels: { severity: none } }] }]
