{{- define "hydra" }}
        - name: hydra
          image: docker.io/oryd/hydra:{{ .Values.image.tag }}
          env:
            {{- range $variable, $key := dict "DSN" "dsn" "SECRETS_SYSTEM" "secretsSystem" "SECRETS_COOKIE" "secretsCookie" }}
            - name: {{ $variable }}
              valueFrom: { secretKeyRef: { name: {{ $.Values.secret.nameOverride }}, key: {{ $key }} } }
            {{- end }}
            {{- toYaml .Values.deployment.extraEnv | nindent 12 }}
          resources: {{ toJson .Values.deployment.resources }}
          securityContext: {{ include "restricted" . }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: { name: hydra }
data: { hydra.yaml: {{ toJson .Values.hydra.config | toJson }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hydra-automigrate
  annotations: { helm.sh/hook: "pre-install,pre-upgrade" }
spec:
  template:
    metadata: { labels: { app.kubernetes.io/name: hydra-automigrate } }
    spec:
      restartPolicy: Never
      containers:
        {{- include "hydra" . }}
          args: [migrate, sql, -e, --yes]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: hydra }
spec:
  selector: { matchLabels: {{ include "labels" . }} }
  template:
    metadata:
      labels: {{ include "labels" . }}
      annotations: { checksum/values: "{{ toJson .Values | sha256sum }}" }
    spec:
      containers:
        {{- include "hydra" . }}
          args: [serve, all, --config, /etc/config/hydra.yaml]
          readinessProbe: { httpGet: { path: /health/ready, port: 4445 }, periodSeconds: 2 }
          volumeMounts: [{ name: config, mountPath: /etc/config }]
      volumes: [{ name: config, configMap: { name: hydra } }]
{{- include "service" (list . "hydra-public" 4444) }}
{{- include "service" (list . "hydra-admin" 4445) }}
