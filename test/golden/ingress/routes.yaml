oneCertificate:
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: grafana
      namespace: monitoring
      labels:
        app.kubernetes.io/name: grafana
        app.kubernetes.io/component: route
        app.kubernetes.io/part-of: platform
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Dashboards and logs
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: grafana.home.example.org
          http:
            paths:
              - path: /
                pathType: Prefix
                backend: { service: { name: kube-prometheus-stack-grafana, port: { number: 80 } } }
      tls: [ { hosts: [ grafana.home.example.org ] } ]
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: radarr
      namespace: media
      labels:
        app.kubernetes.io/name: radarr
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: library-manager
        app.kubernetes.io/version: 7.1.2.11103-ls333
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Finds films, has them downloaded and files them in the library
        argocd.argoproj.io/sync-wave: "2"
        link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: media-gate@kubernetescrd
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: radarr.home.example.org
          http:
            paths: [ { path: /, pathType: Prefix, backend: { service: { name: radarr, port: { number: 7878 } } } } ]
      tls: [ { hosts: [ radarr.home.example.org ] } ]
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: radarr-keyed
      namespace: media
      labels:
        app.kubernetes.io/name: radarr
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: library-manager
        app.kubernetes.io/version: 7.1.2.11103-ls333
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Finds films, has them downloaded and files them in the library
        argocd.argoproj.io/sync-wave: "2"
        link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: without-password@file,without-cookies@file
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: radarr.home.example.org
          http:
            paths:
              - path: /api/
                pathType: Prefix
                backend: { service: { name: radarr, port: { number: 7878 } } }
              - path: /feed/
                pathType: Prefix
                backend: { service: { name: radarr, port: { number: 7878 } } }
      tls: [ { hosts: [ radarr.home.example.org ] } ]
  - apiVersion: traefik.io/v1alpha1
    kind: Middleware
    metadata:
      name: sabnzbd-host
      namespace: media
      labels:
        app.kubernetes.io/name: sabnzbd
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: download-client
        app.kubernetes.io/version: 5.2.1-ls291
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Downloads from Usenet
        argocd.argoproj.io/sync-wave: "1"
        link.argocd.argoproj.io/external-link: http://10.69.1.161:8080
    spec: { headers: { customRequestHeaders: { Host: sabnzbd } } }
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: sabnzbd
      namespace: media
      labels:
        app.kubernetes.io/name: sabnzbd
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: download-client
        app.kubernetes.io/version: 5.2.1-ls291
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Downloads from Usenet
        argocd.argoproj.io/sync-wave: "1"
        link.argocd.argoproj.io/external-link: http://10.69.1.161:8080
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: media-gate@kubernetescrd,media-sabnzbd-host@kubernetescrd
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: sabnzbd.home.example.org
          http:
            paths:
              - { path: /, pathType: Prefix, backend: { service: { name: sabnzbd, port: { number: 8080 } } } }
      tls: [ { hosts: [ sabnzbd.home.example.org ] } ]
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: sabnzbd-keyed
      namespace: media
      labels:
        app.kubernetes.io/name: sabnzbd
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: download-client
        app.kubernetes.io/version: 5.2.1-ls291
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Downloads from Usenet
        argocd.argoproj.io/sync-wave: "1"
        link.argocd.argoproj.io/external-link: http://10.69.1.161:8080
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: without-password@file,without-cookies@file,media-sabnzbd-host@kubernetescrd
        pulumi.com/skipAwait: "true"
        traefik.ingress.kubernetes.io/router.priority: "63"
    spec:
      ingressClassName: traefik
      rules:
        - host: sabnzbd.home.example.org
          http:
            paths:
              - path: /api
                pathType: Exact
                backend: { service: { name: sabnzbd, port: { number: 8080 } } }
              - path: /sabnzbd/api
                pathType: Exact
                backend: { service: { name: sabnzbd, port: { number: 8080 } } }
      tls: [ { hosts: [ sabnzbd.home.example.org ] } ]
certificatePerHost:
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: radarr
      namespace: media
      labels:
        app.kubernetes.io/name: radarr
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: library-manager
        app.kubernetes.io/version: 7.1.2.11103-ls333
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Finds films, has them downloaded and files them in the library
        argocd.argoproj.io/sync-wave: "2"
        link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: media-gate@kubernetescrd
        cert-manager.io/cluster-issuer: letsencrypt-production
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: radarr.home.example.org
          http:
            paths: [ { path: /, pathType: Prefix, backend: { service: { name: radarr, port: { number: 7878 } } } } ]
      tls: [ { hosts: [ radarr.home.example.org ], secretName: radarr-tls } ]
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: radarr-keyed
      namespace: media
      labels:
        app.kubernetes.io/name: radarr
        app.kubernetes.io/part-of: media-stack
        app.kubernetes.io/component: library-manager
        app.kubernetes.io/version: 7.1.2.11103-ls333
        app.kubernetes.io/managed-by: pulumi
      annotations:
        description: Finds films, has them downloaded and files them in the library
        argocd.argoproj.io/sync-wave: "2"
        link.argocd.argoproj.io/external-link: http://10.69.1.156:7878
        traefik.ingress.kubernetes.io/router.entrypoints: websecure
        traefik.ingress.kubernetes.io/router.middlewares: without-password@file,without-cookies@file
        pulumi.com/skipAwait: "true"
    spec:
      ingressClassName: traefik
      rules:
        - host: radarr.home.example.org
          http:
            paths:
              - path: /api/
                pathType: Prefix
                backend: { service: { name: radarr, port: { number: 7878 } } }
              - path: /feed/
                pathType: Prefix
                backend: { service: { name: radarr, port: { number: 7878 } } }
      tls: [ { hosts: [ radarr.home.example.org ], secretName: radarr-tls } ]
  - apiVersion: cert-manager.io/v1
    kind: Certificate
    metadata:
      name: traefik
      namespace: traefik
      labels: { app.kubernetes.io/name: traefik, app.kubernetes.io/managed-by: pulumi }
    spec:
      secretName: traefik-tls
      dnsNames: [ traefik.home.example.org ]
      privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
      issuerRef: { name: letsencrypt-production, kind: ClusterIssuer, group: cert-manager.io }
  - apiVersion: traefik.io/v1alpha1
    kind: IngressRoute
    metadata:
      name: traefik
      namespace: traefik
      labels:
        app.kubernetes.io/name: traefik
        app.kubernetes.io/component: route
        app.kubernetes.io/part-of: platform
        app.kubernetes.io/managed-by: pulumi
      annotations: { description: "Routes, services and certificates of the ingress" }
    spec:
      entryPoints: [ websecure ]
      routes:
        - kind: Rule
          match: Host(`traefik.home.example.org`)
          middlewares: [ { name: gate } ]
          services: [ { kind: TraefikService, name: api@internal } ]
      tls: { secretName: traefik-tls }
