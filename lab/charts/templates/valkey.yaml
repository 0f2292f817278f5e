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
        # That of the real chart writes the same files.
        - name: {{ $init }}
          image: docker.io/valkey/valkey:{{ .Values.image.tag }}
          command:
            - sh
            - -ec
            - |
              date >/data/init.log
              cd /valkey-conf
              printf 'dir /data\naclfile /valkey-conf/users.acl\n%s' "$SETTINGS" >valkey.conf
              : >users.acl
              {{- range $name, $user := .Values.auth.aclUsers }}
              echo "user {{ $name }} on >`cat /users/{{ $name }}` {{ $user.permissions }}" >>users.acl
              {{- end }}
          env: [{ name: SETTINGS, value: {{ toJson $settings }} }]
          securityContext: {{ omit (include "restricted" . | fromYaml) "runAsUser" | toJson }}
          volumeMounts:
            - { name: valkey-data, mountPath: /data }
            - { name: valkey-conf, mountPath: /valkey-conf }
            - { name: valkey-users-secret, mountPath: /users }
        {{- range .Values.extraInitContainers }}
        - {{ toJson . }}
        {{- end }}
      containers:
        - name: valkey
          image: docker.io/valkey/valkey:{{ .Values.image.tag }}
          command: [valkey-server, /valkey-conf/valkey.conf]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          resources: {{ toJson .Values.resources }}
          securityContext: {{ omit (include "restricted" . | fromYaml) "runAsUser" | toJson }}
          volumeMounts: [{ name: valkey-data, mountPath: /data }, { name: valkey-conf, mountPath: /valkey-conf }]
      volumes:
        - { name: valkey-data, persistentVolumeClaim: { claimName: valkey } }
        - { name: valkey-conf, emptyDir: {} }
        - { name: valkey-users-secret, secret: { secretName: {{ .Values.auth.usersExistingSecret }} } }
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- include "service" (list . "valkey" 6379) }}
