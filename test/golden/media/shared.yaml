- apiVersion: v1
  kind: Namespace
  metadata:
    name: media
    labels:
      app.kubernetes.io/name: media
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
      pod-security.kubernetes.io/enforce: privileged
      pod-security.kubernetes.io/audit: privileged
      pod-security.kubernetes.io/warn: privileged
    annotations: { description: Namespace of media-stack, argocd.argoproj.io/sync-wave: "0" }
- apiVersion: v1
  kind: ConfigMap
  metadata:
    name: media-common-config
    namespace: media
    labels:
      app.kubernetes.io/name: media-common-config
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Environment common to all apps, argocd.argoproj.io/sync-wave: "0" }
  data: { PUID: "1000", PGID: "1000", TZ: America/Los_Angeles }
- apiVersion: v1
  kind: Secret
  metadata:
    name: media-stack-secrets
    namespace: media
    labels:
      app.kubernetes.io/name: media-stack-secrets
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Keys and passwords of the apps, argocd.argoproj.io/sync-wave: "0" }
  type: Opaque
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    name: default-deny
    namespace: media
    labels:
      app.kubernetes.io/name: default-deny
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Forbids every flow that no other policy allows, argocd.argoproj.io/sync-wave: "0" }
  spec: { podSelector: {}, policyTypes: [ Ingress, Egress ] }
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: media-storage
    namespace: media
    labels:
      app.kubernetes.io/name: media-storage
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Downloads and the library, one volume so that hard links work between them
      argocd.argoproj.io/sync-wave: "0"
      pulumi.com/skipAwait: "true"
  spec:
    accessModes: [ ReadWriteMany ]
    storageClassName: nfs-client
    resources: { requests: { storage: 10Ti } }
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: media-configs
    namespace: media
    labels:
      app.kubernetes.io/name: media-configs
      app.kubernetes.io/part-of: media-stack
      app.kubernetes.io/managed-by: pulumi
    annotations:
      description: Settings and databases of the apps
      argocd.argoproj.io/sync-wave: "0"
      pulumi.com/skipAwait: "true"
  spec:
    accessModes: [ ReadWriteMany ]
    storageClassName: nfs-client
    resources: { requests: { storage: 50Gi } }
