frrk8s: { enabled: false }
controller:
  resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 128Mi } }
  securityContext: { seccompProfile: { type: RuntimeDefault } }
  livenessProbe: { timeoutSeconds: 5, failureThreshold: 15 }
  readinessProbe: { timeoutSeconds: 5 }
  extraContainers:
    - name: webhook-gate
      image: docker.io/rancher/mirrored-pause:3.10.2
      readinessProbe: { tcpSocket: { port: 9443 }, periodSeconds: 2, failureThreshold: 1 }
      resources: { requests: { cpu: 1m, memory: 4Mi }, limits: { memory: 16Mi } }
      securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ ALL ] } }
speaker:
  frr: { enabled: false }
  livenessProbe: { timeoutSeconds: 5, failureThreshold: 15 }
  securityContext: { seccompProfile: { type: RuntimeDefault } }
  resources: { requests: { cpu: 10m, memory: 24Mi }, limits: { memory: 128Mi } }
