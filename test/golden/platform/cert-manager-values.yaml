crds: { enabled: true, keep: true }
global: { leaderElection: { namespace: cert-manager } }
resources: { requests: { cpu: 10m, memory: 48Mi }, limits: { memory: 192Mi } }
webhook:
  livenessProbe: { timeoutSeconds: 5, failureThreshold: 15 }
  readinessProbe: { timeoutSeconds: 5 }
  resources: { requests: { cpu: 10m, memory: 24Mi }, limits: { memory: 96Mi } }
cainjector: { resources: { requests: { cpu: 10m, memory: 48Mi }, limits: { memory: 256Mi } } }
startupapicheck:
  enabled: true
  timeout: 15m
  resources: { requests: { cpu: 10m, memory: 24Mi }, limits: { memory: 96Mi } }
