{{/* What the lab's charts share. Names and labels are those of the real charts. */}}

{{- define "labels" -}}
{ app.kubernetes.io/name: {{ .Chart.Name }}, app.kubernetes.io/instance: {{ .Release.Name }} }
{{- end }}

{{- define "restricted" -}}
{ runAsNonRoot: true, runAsUser: 65534, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] }, seccompProfile: { type: RuntimeDefault } }
{{- end }}

{{/* Takes a list: the chart's context, the name and the port. */}}
{{- define "service" }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ index . 1 }} }
spec:
  selector: {{ include "labels" (index . 0) }}
  ports: [{ port: {{ index . 2 }} }]
{{- end }}
