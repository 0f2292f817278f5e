extraInitContainers:
  - name: accounts
    image: docker.io/busybox:1.38.0
    imagePullPolicy: IfNotPresent
    command:
      - sh
      - -c
      - |-
        set -e
        cd "$1"
        others=`sed -E '/^user (bramble|db[0-9]+) /d' users.acl`
        echo "$others" | cat - "$2" >users.new
        mv users.new users.acl
        printf '\ndatabases 256\n' >>valkey.conf
      - accounts
      - /valkey-conf
      - /accounts/acl
    resources: { requests: { cpu: 10m, memory: 8Mi }, limits: { memory: 32Mi } }
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: { drop: [ ALL ] }
      runAsNonRoot: true
      seccompProfile: { type: RuntimeDefault }
    volumeMounts:
      - { name: valkey-conf, mountPath: /valkey-conf }
      - { name: accounts, mountPath: /accounts, readOnly: true }
extraVolumes: [ { name: accounts, secret: { secretName: valkey-accounts } } ]
auth:
  enabled: true
  usersExistingSecret: valkey-users
  aclUsers:
    default:
      permissions: ~* &* +@all -@admin +config|get +client|list +save db=0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15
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
