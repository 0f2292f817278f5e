{{- $rules := dict "access_rules" (dict "repositories" (list "file:///etc/config/access-rules.json")) }}
apiVersion: v1
kind: ConfigMap
metadata: { name: oathkeeper }
data:
  config.yaml: {{ merge $rules .Values.oathkeeper.config | toJson | toJson }}
  access-rules.json: {{ toJson .Values.oathkeeper.accessRules }}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: oathkeeper }
spec:
  selector: { matchLabels: {{ include "labels" . }} }
  template:
    metadata:
      labels: {{ include "labels" . }}
      annotations: { checksum/values: "{{ toJson .Values | sha256sum }}" }
    spec:
      containers:
        - name: oathkeeper
          image: docker.io/oryd/oathkeeper:{{ .Values.image.tag }}
          args: [serve, --config, /etc/config/config.yaml]
          env: {{ toJson .Values.deployment.extraEnv }}
          readinessProbe: { httpGet: { path: /health/ready, port: 4456 }, periodSeconds: 2 }
          resources: {{ toJson .Values.deployment.resources }}
          securityContext: {{ include "restricted" . }}
          volumeMounts: [{ name: config, mountPath: /etc/config }]
      volumes: [{ name: config, configMap: { name: oathkeeper } }]
{{- include "service" (list . "oathkeeper-proxy" 4455) }}
{{- include "service" (list . "oathkeeper-api" 4456) }}
