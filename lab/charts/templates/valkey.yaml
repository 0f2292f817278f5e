{{- $size := (.Values.persistence).size }}
{{- $isKept := (.Values.persistence).keepOnUninstall }}
{{- $settings := .Values.extraConfig }}
{{- $init := "init" }}
{{- /* Earlier releases of Bramble ask for a chart before 1.0, which has other names. */}}
{{- if semverCompare "<1.0.0" .Chart.Version }}
{{- $size = .Values.dataStorage.requestedSize }}
{{- $isKept = .Values.dataStorage.keepPvc }}
{{- $settings = .Values.valkeyConfig }}
{{- $init = "valkey-init" }}
{{- else if or .Values.dataStorage .Values.valkeyConfig }}
{{- fail "dataStorage was replaced by persistence, and valkeyConfig by extraConfig" }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: valkey
  {{- if $isKept }}
  annotations: { helm.sh/resource-policy: keep }
  {{- end }}
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ $size }} } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: valkey, labels: {{ include "labels" . }} }
spec:
  strategy: { type: {{ .Values.deploymentStrategy }} }
  selector: { matchLabels: {{ include "labels" . }} }
  template:
    metadata:
      labels: {{ include "labels" . }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      initContainers:
        # That of the real chart leaves the same in the volume.
        - name: {{ $init }}
          image: docker.io/valkey/valkey:{{ .Values.image.tag }}
          command: [sh, -c, "date >/data/init.log"]
          securityContext: {{ omit (include "restricted" . | fromYaml) "runAsUser" | toJson }}
          volumeMounts: [{ name: valkey-data, mountPath: /data }]
        {{- range .Values.extraInitContainers }}
        - {{ toJson . }}
        {{- end }}
      containers:
        - name: valkey
          image: docker.io/valkey/valkey:{{ .Values.image.tag }}
          command:
            - sh
            - -c
            - |
              exec valkey-server - <<END
              dir /data
              user default on >`cat /users/default` {{ .Values.auth.aclUsers.default.permissions }}
              $SETTINGS
              END
          env: [{ name: SETTINGS, value: {{ toJson $settings }} }]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          resources: {{ toJson .Values.resources }}
          securityContext: {{ omit (include "restricted" . | fromYaml) "runAsUser" | toJson }}
          volumeMounts: [{ name: valkey-data, mountPath: /data }, { name: users, mountPath: /users }]
      volumes:
        - { name: valkey-data, persistentVolumeClaim: { claimName: valkey } }
        - { name: users, secret: { secretName: {{ .Values.auth.usersExistingSecret }} } }
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- include "service" (list . "valkey" 6379) }}
