# Written by `bramble gitops render --stack production`: change the stack file instead.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: media-configs-prowlarr
  namespace: media
  labels:
    app.kubernetes.io/managed-by: argocd
    app.kubernetes.io/name: media-configs-prowlarr
    app.kubernetes.io/part-of: media-stack
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/sync-wave: "0"
    description: Settings and databases of the apps
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 50Gi
  storageClassName: local-path-retain
