# Written by `bramble gitops render --stack production`: change the stack file instead.
apiVersion: networking.k8s.io/v1
kind: Ingress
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
    traefik.ingress.kubernetes.io/router.entrypoints: websecure
spec:
  ingressClassName: traefik
  rules:
    - host: radarr.home.arpa
      http:
        paths:
          - backend:
              service:
                name: radarr
                port:
                  number: 7878
            path: /
            pathType: Prefix
  tls:
    - hosts:
        - radarr.home.arpa
