# Written by `bramble gitops render --stack production`: change the stack file instead.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: radarr
  namespace: media
  labels:
    app.kubernetes.io/component: library-manager
    app.kubernetes.io/managed-by: argocd
    app.kubernetes.io/name: radarr
    app.kubernetes.io/part-of: media-stack
    app.kubernetes.io/version: 7.1.2.11103-ls333
  annotations:
    argocd.argoproj.io/sync-wave: "2"
    description: Finds films, has them downloaded and files them in the library
    link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
automountServiceAccountToken: false
