resources: { requests: { cpu: 20m, memory: 100Mi }, limits: { memory: 200Mi } }
additionalArgs: [ --leader-lease-duration=35, --leader-renew-deadline=30 ]
webhook: { startupProbe: { failureThreshold: 60 }, livenessProbe: { initialDelaySeconds: 900 } }
