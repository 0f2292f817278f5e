resources: { requests: { cpu: 20m, memory: 100Mi }, limits: { memory: 200Mi } }
additionalArgs: [ --leader-lease-duration=65, --leader-renew-deadline=60 ]
webhook: { startupProbe: { failureThreshold: 60 }, livenessProbe: { initialDelaySeconds: 900 } }
