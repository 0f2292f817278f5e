deployment: { replicas: 1 }
readinessProbe: { initialDelaySeconds: 5, periodSeconds: 2, failureThreshold: 2 }
affinity:
  podAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
ports:
  web:
    http: { redirections: { entryPoint: { to: websecure, scheme: https, permanent: true } } }
    transport: { lifeCycle: { requestAcceptGraceTimeout: 7s } }
  websecure:
    http: { middlewares: [ without-identity@file ] }
    transport: { lifeCycle: { requestAcceptGraceTimeout: 7s }, respondingTimeouts: { readTimeout: 1h } }
service:
  annotations: { metallb.io/loadBalancerIPs: 192.168.1.150 }
  spec: { type: LoadBalancer, externalTrafficPolicy: Local, allocateLoadBalancerNodePorts: false }
ingressClass: { enabled: true, isDefaultClass: true }
ingressRoute: { dashboard: { enabled: false } }
providers:
  file:
    enabled: true
    content:
      http:
        middlewares:
          without-identity:
            headers:
              customRequestHeaders:
                Remote-User: ""
                Remote_User: ""
                Remote.User: ""
                Remote-Groups: ""
                Remote_Groups: ""
                Remote.Groups: ""
                Remote-Email: ""
                Remote_Email: ""
                Remote.Email: ""
                Remote-Name: ""
                Remote_Name: ""
                Remote.Name: ""
                Remote-Sub: ""
                Remote_Sub: ""
                Remote.Sub: ""
                X-Forwarded-User: ""
                X-Forwarded_User: ""
                X-Forwarded.User: ""
                X_Forwarded-User: ""
                X_Forwarded_User: ""
                X_Forwarded.User: ""
                X.Forwarded-User: ""
                X.Forwarded_User: ""
                X.Forwarded.User: ""
                X-Forwarded-Email: ""
                X-Forwarded_Email: ""
                X-Forwarded.Email: ""
                X_Forwarded-Email: ""
                X_Forwarded_Email: ""
                X_Forwarded.Email: ""
                X.Forwarded-Email: ""
                X.Forwarded_Email: ""
                X.Forwarded.Email: ""
                X-Forwarded-Groups: ""
                X-Forwarded_Groups: ""
                X-Forwarded.Groups: ""
                X_Forwarded-Groups: ""
                X_Forwarded_Groups: ""
                X_Forwarded.Groups: ""
                X.Forwarded-Groups: ""
                X.Forwarded_Groups: ""
                X.Forwarded.Groups: ""
                X-Auth-Request-User: ""
                X-Auth-Request_User: ""
                X-Auth-Request.User: ""
                X-Auth_Request-User: ""
                X-Auth_Request_User: ""
                X-Auth_Request.User: ""
                X-Auth.Request-User: ""
                X-Auth.Request_User: ""
                X-Auth.Request.User: ""
                X_Auth-Request-User: ""
                X_Auth-Request_User: ""
                X_Auth-Request.User: ""
                X_Auth_Request-User: ""
                X_Auth_Request_User: ""
                X_Auth_Request.User: ""
                X_Auth.Request-User: ""
                X_Auth.Request_User: ""
                X_Auth.Request.User: ""
                X.Auth-Request-User: ""
                X.Auth-Request_User: ""
                X.Auth-Request.User: ""
                X.Auth_Request-User: ""
                X.Auth_Request_User: ""
                X.Auth_Request.User: ""
                X.Auth.Request-User: ""
                X.Auth.Request_User: ""
                X.Auth.Request.User: ""
                X-Auth-Request-Email: ""
                X-Auth-Request_Email: ""
                X-Auth-Request.Email: ""
                X-Auth_Request-Email: ""
                X-Auth_Request_Email: ""
                X-Auth_Request.Email: ""
                X-Auth.Request-Email: ""
                X-Auth.Request_Email: ""
                X-Auth.Request.Email: ""
                X_Auth-Request-Email: ""
                X_Auth-Request_Email: ""
                X_Auth-Request.Email: ""
                X_Auth_Request-Email: ""
                X_Auth_Request_Email: ""
                X_Auth_Request.Email: ""
                X_Auth.Request-Email: ""
                X_Auth.Request_Email: ""
                X_Auth.Request.Email: ""
                X.Auth-Request-Email: ""
                X.Auth-Request_Email: ""
                X.Auth-Request.Email: ""
                X.Auth_Request-Email: ""
                X.Auth_Request_Email: ""
                X.Auth_Request.Email: ""
                X.Auth.Request-Email: ""
                X.Auth.Request_Email: ""
                X.Auth.Request.Email: ""
                X-Auth-Request-Groups: ""
                X-Auth-Request_Groups: ""
                X-Auth-Request.Groups: ""
                X-Auth_Request-Groups: ""
                X-Auth_Request_Groups: ""
                X-Auth_Request.Groups: ""
                X-Auth.Request-Groups: ""
                X-Auth.Request_Groups: ""
                X-Auth.Request.Groups: ""
                X_Auth-Request-Groups: ""
                X_Auth-Request_Groups: ""
                X_Auth-Request.Groups: ""
                X_Auth_Request-Groups: ""
                X_Auth_Request_Groups: ""
                X_Auth_Request.Groups: ""
                X_Auth.Request-Groups: ""
                X_Auth.Request_Groups: ""
                X_Auth.Request.Groups: ""
                X.Auth-Request-Groups: ""
                X.Auth-Request_Groups: ""
                X.Auth-Request.Groups: ""
                X.Auth_Request-Groups: ""
                X.Auth_Request_Groups: ""
                X.Auth_Request.Groups: ""
                X.Auth.Request-Groups: ""
                X.Auth.Request_Groups: ""
                X.Auth.Request.Groups: ""
                X-Webauth-User: ""
                X-Webauth_User: ""
                X-Webauth.User: ""
                X_Webauth-User: ""
                X_Webauth_User: ""
                X_Webauth.User: ""
                X.Webauth-User: ""
                X.Webauth_User: ""
                X.Webauth.User: ""
                X-Webauth-Email: ""
                X-Webauth_Email: ""
                X-Webauth.Email: ""
                X_Webauth-Email: ""
                X_Webauth_Email: ""
                X_Webauth.Email: ""
                X.Webauth-Email: ""
                X.Webauth_Email: ""
                X.Webauth.Email: ""
                X-Webauth-Groups: ""
                X-Webauth_Groups: ""
                X-Webauth.Groups: ""
                X_Webauth-Groups: ""
                X_Webauth_Groups: ""
                X_Webauth.Groups: ""
                X.Webauth-Groups: ""
                X.Webauth_Groups: ""
                X.Webauth.Groups: ""
                X-Remote-User: ""
                X-Remote_User: ""
                X-Remote.User: ""
                X_Remote-User: ""
                X_Remote_User: ""
                X_Remote.User: ""
                X.Remote-User: ""
                X.Remote_User: ""
                X.Remote.User: ""
                X-User: ""
                X_User: ""
                X.User: ""
          without-password: { headers: { customRequestHeaders: { Authorization: "" } } }
          without-cookies: { headers: { customRequestHeaders: { Cookie: "" } } }
  kubernetesCRD: { defaultTLSResourcesNamespace: traefik }
accessLog:
  enabled: true
  format: json
  filters: { statusCodes: 400-599, minDuration: 2s, retryAttempts: true }
  fields: { queryParameters: { defaultMode: drop } }
global: { checkNewVersion: false, sendAnonymousUsage: false }
resources: { requests: { cpu: 50m, memory: 80Mi }, limits: { memory: 256Mi } }
