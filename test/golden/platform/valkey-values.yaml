auth: { enabled: true, usersExistingSecret: valkey-users, aclUsers: { default: { permissions: ~* &* +@all } } }
persistence: { enabled: true, size: 1Gi, keepOnUninstall: true }
deploymentStrategy: Recreate
podAnnotations: { bramble.dev/rotated: 2026-11-21 }
extraConfig: |
  maxmemory 160mb
startupProbe: { timeoutSeconds: 5 }
livenessProbe: { timeoutSeconds: 5 }
readinessProbe: { timeoutSeconds: 5 }
resources: { requests: { cpu: 20m, memory: 32Mi }, limits: { memory: 256Mi } }
initResources: { requests: { cpu: 10m, memory: 16Mi }, limits: { memory: 64Mi } }
