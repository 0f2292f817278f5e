# Written by `bramble gitops render --stack production`: change the stack file instead.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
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
spec:
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
      to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
    - ports:
        - port: 9696
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: prowlarr
              app.kubernetes.io/part-of: media-stack
    - ports:
        - port: 8080
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: qbittorrent
              app.kubernetes.io/part-of: media-stack
    - ports:
        - port: 8080
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: sabnzbd
              app.kubernetes.io/part-of: media-stack
    - ports:
        - port: 32400
          protocol: TCP
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: plex
              app.kubernetes.io/part-of: media-stack
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except:
              - 10.0.0.0/8
              - 100.64.0.0/10
              - 169.254.0.0/16
              - 172.16.0.0/12
              - 192.168.0.0/16
  ingress:
    - ports:
        - port: 7878
          protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: radarr
      app.kubernetes.io/part-of: media-stack
  policyTypes:
    - Ingress
    - Egress
