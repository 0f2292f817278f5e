- NamespacePatch:
    apiVersion: v1
    kind: Namespace
    metadata:
      labels:
        pod-security.kubernetes.io/audit: restricted
        pod-security.kubernetes.io/enforce: restricted
        pod-security.kubernetes.io/warn: restricted
      name: valkey
- Secret:
    apiVersion: v1
    kind: Secret
    metadata: { name: valkey-users, namespace: valkey }
    stringData: "[secret]"
- Release:
    chart: valkey
    cleanupOnFail: true
    compat: "true"
    createNamespace: false
    maxHistory: 5
    name: valkey
    namespace: valkey
    repositoryOpts: { repo: https://valkey.io/valkey-helm }
    timeout: 900
    values:
      auth:
        aclUsers: { default: { permissions: ~* &* +@all } }
        enabled: true
        usersExistingSecret: valkey-users
      dataStorage: { enabled: true, keepPvc: true, requestedSize: 2Gi }
      deploymentStrategy: Recreate
      initResources: { limits: { memory: 64Mi }, requests: { cpu: 10m, memory: 16Mi } }
      livenessProbe: { timeoutSeconds: 5 }
      readinessProbe: { enabled: true, timeoutSeconds: 5 }
      resources: { limits: { memory: 256Mi }, requests: { cpu: 20m, memory: 32Mi } }
      startupProbe: { timeoutSeconds: 5 }
      valkeyConfig: |
        maxmemory 160mb
    version: 0.11.1
    waitForJobs: true
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Forbids every flow that no other policy allows }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: default-deny }
      name: default-deny
      namespace: valkey
    spec: { podSelector: {}, policyTypes: [ Ingress, Egress ] }
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Lets every pod resolve names }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: name-resolution }
      name: name-resolution
      namespace: valkey
    spec:
      egress:
        - ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
          to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
      podSelector: {}
      policyTypes: [ Egress ]
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: The traffic of valkey }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: valkey }
      name: valkey
      namespace: valkey
    spec:
      ingress:
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: apps } }
              podSelector: { matchLabels: { app.kubernetes.io/name: backend, app.kubernetes.io/part-of: apps } }
          ports: [ { port: 6379, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: apps } }
              podSelector: { matchLabels: { app.kubernetes.io/name: backend-before, app.kubernetes.io/part-of: apps } }
          ports: [ { port: 6379, protocol: TCP } ]
      podSelector: { matchLabels: { app.kubernetes.io/name: valkey } }
      policyTypes: [ Ingress ]
- CronJob:
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      annotations: { description: Restores the databases of every app for a trial }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: app-configs-verify
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: app-configs-verify
      namespace: postgres
    spec:
      concurrencyPolicy: Forbid
      failedJobsHistoryLimit: 2
      jobTemplate:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/managed-by: pulumi
            app.kubernetes.io/name: app-configs-verify
            app.kubernetes.io/part-of: app-backups
            app.kubernetes.io/version: 0.19.1
        spec:
          activeDeadlineSeconds: 28800
          backoffLimit: 2
          template:
            metadata:
              labels:
                app.kubernetes.io/component: backup
                app.kubernetes.io/managed-by: pulumi
                app.kubernetes.io/name: app-configs-verify
                app.kubernetes.io/part-of: app-backups
                app.kubernetes.io/version: 0.19.1
            spec:
              automountServiceAccountToken: false
              containers:
                - command:
                    - sh
                    - -euc
                    - for file in /scratch/*/database.dump; do pg_restore --file /dev/null "$file"; done
                  image: ghcr.io/cloudnative-pg/postgresql:18.4-standard-trixie
                  imagePullPolicy: IfNotPresent
                  name: read
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /scratch, name: scratch }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              enableServiceLinks: false
              initContainers:
                - command: [ sh, /scripts/app-configs.sh, upkeep ]
                  env:
                    - { name: RESTIC_REPOSITORY, value: /repository/app-configs/home }
                    - { name: RESTIC_PASSWORD_FILE, value: /secrets/password }
                    - { name: RESTIC_CACHE_DIR, value: /tmp/cache }
                    - { name: GOGC, value: "25" }
                    - { name: GOMAXPROCS, value: "2" }
                  image: docker.io/restic/restic:0.19.1
                  imagePullPolicy: IfNotPresent
                  name: upkeep
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /secrets, name: secrets, readOnly: true }
                    - { mountPath: /repository, name: repository }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
                - command:
                    - sh
                    - /scripts/app-configs.sh
                    - fetch
                    - home
                    - latest
                    - postgres-backend
                    - postgres-hydra
                  env:
                    - { name: RESTIC_REPOSITORY, value: /repository/app-configs/home }
                    - { name: RESTIC_PASSWORD_FILE, value: /secrets/password }
                    - { name: RESTIC_CACHE_DIR, value: /tmp/cache }
                    - { name: GOGC, value: "25" }
                    - { name: GOMAXPROCS, value: "2" }
                  image: docker.io/restic/restic:0.19.1
                  imagePullPolicy: IfNotPresent
                  name: fetch
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /scratch, name: scratch }
                    - { mountPath: /secrets, name: secrets, readOnly: true }
                    - { mountPath: /repository, name: repository }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              restartPolicy: Never
              securityContext:
                fsGroup: 1000
                fsGroupChangePolicy: OnRootMismatch
                runAsGroup: 1000
                runAsNonRoot: true
                runAsUser: 1000
                seccompProfile: { type: RuntimeDefault }
              serviceAccountName: app-backups
              volumes:
                - { emptyDir: {}, name: scratch }
                - configMap:
                    items:
                      - { key: app-configs.sh, path: app-configs.sh }
                      - { key: databases.py, path: databases.py }
                      - { key: objects.py, path: objects.py }
                    name: app-backups
                  name: scripts
                - { emptyDir: {}, name: tmp }
                - name: secrets
                  secret:
                    defaultMode: 288
                    items: [ { key: password, path: password } ]
                    secretName: app-backups
                - { name: repository, persistentVolumeClaim: { claimName: app-backups } }
          ttlSecondsAfterFinished: 259200
      schedule: 10 6 * * 0
      startingDeadlineSeconds: 43200
      successfulJobsHistoryLimit: 1
      timeZone: America/Los_Angeles
- CronJob:
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      annotations: { bramble.dev/copies: postgres-*, description: Copies the database of backend }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: backup-backend
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: backup-backend
      namespace: postgres
    spec:
      concurrencyPolicy: Forbid
      failedJobsHistoryLimit: 2
      jobTemplate:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/managed-by: pulumi
            app.kubernetes.io/name: backup-backend
            app.kubernetes.io/part-of: app-backups
            app.kubernetes.io/version: 0.19.1
        spec:
          activeDeadlineSeconds: 28800
          backoffLimit: 2
          template:
            metadata:
              labels:
                app.kubernetes.io/component: backup
                app.kubernetes.io/managed-by: pulumi
                app.kubernetes.io/name: backup-backend
                app.kubernetes.io/part-of: app-backups
                app.kubernetes.io/version: 0.19.1
            spec:
              automountServiceAccountToken: false
              containers:
                - command: [ sh, /scripts/app-configs.sh, save, postgres-backend, home, "7", "4", "6" ]
                  env:
                    - { name: RESTIC_REPOSITORY, value: /repository/app-configs/home }
                    - { name: RESTIC_PASSWORD_FILE, value: /secrets/password }
                    - { name: RESTIC_CACHE_DIR, value: /tmp/cache }
                    - { name: GOGC, value: "25" }
                    - { name: GOMAXPROCS, value: "2" }
                  image: docker.io/restic/restic:0.19.1
                  imagePullPolicy: IfNotPresent
                  name: restic
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /backup, name: copies }
                    - { mountPath: /secrets, name: secrets, readOnly: true }
                    - { mountPath: /repository, name: repository }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              enableServiceLinks: false
              initContainers:
                - command:
                    - sh
                    - -euc
                    - |-
                      timeout 60 sh -c 'until pg_isready; do sleep 1; done'
                      mkdir /backup/config /backup/databases
                      touch /backup/excluded /backup/patterns
                      pg_dump --format custom --compress 0 --file /backup/config/database.dump
                  env:
                    - { name: PGHOST, value: postgres-rw.postgres.svc }
                    - { name: PGDATABASE, value: backend }
                    - { name: PGUSER, valueFrom: { secretKeyRef: { key: username, name: account-backend } } }
                    - name: PGPASSWORD
                      valueFrom: { secretKeyRef: { key: password, name: account-backend } }
                  image: ghcr.io/cloudnative-pg/postgresql:18.4-standard-trixie
                  imagePullPolicy: IfNotPresent
                  name: dump
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /backup, name: copies }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              restartPolicy: Never
              securityContext:
                fsGroup: 1000
                fsGroupChangePolicy: OnRootMismatch
                runAsGroup: 1000
                runAsNonRoot: true
                runAsUser: 1000
                seccompProfile: { type: RuntimeDefault }
              serviceAccountName: app-backups
              volumes:
                - { emptyDir: {}, name: copies }
                - configMap:
                    items:
                      - { key: app-configs.sh, path: app-configs.sh }
                      - { key: databases.py, path: databases.py }
                      - { key: objects.py, path: objects.py }
                    name: app-backups
                  name: scripts
                - { emptyDir: {}, name: tmp }
                - name: secrets
                  secret:
                    defaultMode: 288
                    items: [ { key: password, path: password } ]
                    secretName: app-backups
                - { name: repository, persistentVolumeClaim: { claimName: app-backups } }
          ttlSecondsAfterFinished: 259200
      schedule: 0 3 * * *
      startingDeadlineSeconds: 43200
      successfulJobsHistoryLimit: 1
      timeZone: America/Los_Angeles
- CronJob:
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      annotations: { bramble.dev/copies: postgres-*, description: Copies the database of hydra }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: backup-hydra
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: backup-hydra
      namespace: postgres
    spec:
      concurrencyPolicy: Forbid
      failedJobsHistoryLimit: 2
      jobTemplate:
        metadata:
          labels:
            app.kubernetes.io/component: backup
            app.kubernetes.io/managed-by: pulumi
            app.kubernetes.io/name: backup-hydra
            app.kubernetes.io/part-of: app-backups
            app.kubernetes.io/version: 0.19.1
        spec:
          activeDeadlineSeconds: 28800
          backoffLimit: 2
          template:
            metadata:
              labels:
                app.kubernetes.io/component: backup
                app.kubernetes.io/managed-by: pulumi
                app.kubernetes.io/name: backup-hydra
                app.kubernetes.io/part-of: app-backups
                app.kubernetes.io/version: 0.19.1
            spec:
              automountServiceAccountToken: false
              containers:
                - command: [ sh, /scripts/app-configs.sh, save, postgres-hydra, home, "7", "4", "6" ]
                  env:
                    - { name: RESTIC_REPOSITORY, value: /repository/app-configs/home }
                    - { name: RESTIC_PASSWORD_FILE, value: /secrets/password }
                    - { name: RESTIC_CACHE_DIR, value: /tmp/cache }
                    - { name: GOGC, value: "25" }
                    - { name: GOMAXPROCS, value: "2" }
                  image: docker.io/restic/restic:0.19.1
                  imagePullPolicy: IfNotPresent
                  name: restic
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /backup, name: copies }
                    - { mountPath: /secrets, name: secrets, readOnly: true }
                    - { mountPath: /repository, name: repository }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              enableServiceLinks: false
              initContainers:
                - command:
                    - sh
                    - -euc
                    - |-
                      timeout 60 sh -c 'until pg_isready; do sleep 1; done'
                      mkdir /backup/config /backup/databases
                      touch /backup/excluded /backup/patterns
                      pg_dump --format custom --compress 0 --file /backup/config/database.dump
                  env:
                    - { name: PGHOST, value: postgres-rw.postgres.svc }
                    - { name: PGDATABASE, value: hydra }
                    - { name: PGUSER, valueFrom: { secretKeyRef: { key: username, name: account-hydra } } }
                    - name: PGPASSWORD
                      valueFrom: { secretKeyRef: { key: password, name: account-hydra } }
                  image: ghcr.io/cloudnative-pg/postgresql:18.4-standard-trixie
                  imagePullPolicy: IfNotPresent
                  name: dump
                  resources: { limits: { cpu: "1", memory: 512Mi }, requests: { cpu: 10m, memory: 48Mi } }
                  securityContext:
                    allowPrivilegeEscalation: false
                    capabilities: { drop: [ ALL ] }
                    readOnlyRootFilesystem: true
                  volumeMounts:
                    - { mountPath: /backup, name: copies }
                    - { mountPath: /scripts, name: scripts, readOnly: true }
                    - { mountPath: /tmp, name: tmp }
              restartPolicy: Never
              securityContext:
                fsGroup: 1000
                fsGroupChangePolicy: OnRootMismatch
                runAsGroup: 1000
                runAsNonRoot: true
                runAsUser: 1000
                seccompProfile: { type: RuntimeDefault }
              serviceAccountName: app-backups
              volumes:
                - { emptyDir: {}, name: copies }
                - configMap:
                    items:
                      - { key: app-configs.sh, path: app-configs.sh }
                      - { key: databases.py, path: databases.py }
                      - { key: objects.py, path: objects.py }
                    name: app-backups
                  name: scripts
                - { emptyDir: {}, name: tmp }
                - name: secrets
                  secret:
                    defaultMode: 288
                    items: [ { key: password, path: password } ]
                    secretName: app-backups
                - { name: repository, persistentVolumeClaim: { claimName: app-backups } }
          ttlSecondsAfterFinished: 259200
      schedule: 5 3 * * *
      startingDeadlineSeconds: 43200
      successfulJobsHistoryLimit: 1
      timeZone: America/Los_Angeles
- PersistentVolumeClaim:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      annotations: { description: Where the apps' configurations are copied to, pulumi.com/skipAwait: "true" }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: app-backups
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: app-backups
      namespace: postgres
    spec:
      accessModes: [ ReadWriteMany ]
      resources: { requests: { storage: 1Gi } }
      storageClassName: ""
      volumeName: postgres-app-backups-b089fb
- Secret:
    apiVersion: v1
    kind: Secret
    metadata:
      annotations: { description: Copies of the apps' configurations }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: app-backups
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: app-backups
      namespace: postgres
    stringData: "[secret]"
- ServiceAccount:
    apiVersion: v1
    automountServiceAccountToken: false
    kind: ServiceAccount
    metadata:
      annotations: { description: Copies of the apps' configurations }
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: app-backups
        app.kubernetes.io/part-of: app-backups
        app.kubernetes.io/version: 0.19.1
      name: app-backups
      namespace: postgres
- Namespace:
    apiVersion: v1
    kind: Namespace
    metadata:
      labels:
        pod-security.kubernetes.io/audit: restricted
        pod-security.kubernetes.io/enforce: restricted
        pod-security.kubernetes.io/warn: restricted
      name: cnpg-system
- Release:
    chart: cloudnative-pg
    cleanupOnFail: true
    compat: "true"
    createNamespace: false
    maxHistory: 5
    name: cloudnative-pg
    namespace: cnpg-system
    repositoryOpts: { repo: https://cloudnative-pg.github.io/charts }
    timeout: 900
    values: { replicaCount: 2, resources: { limits: { memory: 200Mi }, requests: { cpu: 20m, memory: 100Mi } } }
    version: 0.29.0
    waitForJobs: true
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: The traffic of cloudnative-pg }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: cloudnative-pg }
      name: cloudnative-pg
      namespace: cnpg-system
    spec:
      egress:
        - ports: [ { port: 6443, protocol: TCP } ]
          to:
            - { ipBlock: { cidr: 10.69.1.11/32 } }
            - { ipBlock: { cidr: 10.69.1.12/32 } }
            - { ipBlock: { cidr: 10.69.1.13/32 } }
        - { ports: [ { port: 443, protocol: TCP } ], to: [ { ipBlock: { cidr: 10.43.0.1/32 } } ] }
        - ports: [ { port: 5432, protocol: TCP }, { port: 8000, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
      ingress:
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
              podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
          ports: [ { port: 8080, protocol: TCP } ]
        - { ports: [ { port: 9443, protocol: TCP } ] }
      podSelector: { matchLabels: { app.kubernetes.io/name: cloudnative-pg } }
      policyTypes: [ Ingress, Egress ]
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Forbids every flow that no other policy allows }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: default-deny }
      name: default-deny
      namespace: cnpg-system
    spec: { podSelector: {}, policyTypes: [ Ingress, Egress ] }
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Lets every pod resolve names }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: name-resolution }
      name: name-resolution
      namespace: cnpg-system
    spec:
      egress:
        - ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
          to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
      podSelector: {}
      policyTypes: [ Egress ]
- NamespacePatch:
    apiVersion: v1
    kind: Namespace
    metadata:
      labels:
        pod-security.kubernetes.io/audit: restricted
        pod-security.kubernetes.io/enforce: restricted
        pod-security.kubernetes.io/warn: restricted
      name: postgres
- Secret:
    apiVersion: v1
    kind: Secret
    metadata: { labels: { cnpg.io/reload: "true" }, name: account-backend, namespace: postgres }
    stringData: "[secret]"
    type: kubernetes.io/basic-auth
- Secret:
    apiVersion: v1
    kind: Secret
    metadata: { labels: { cnpg.io/reload: "true" }, name: account-hydra, namespace: postgres }
    stringData: "[secret]"
    type: kubernetes.io/basic-auth
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: The traffic of database-backups }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: database-backups }
      name: database-backups
      namespace: postgres
    spec:
      egress:
        - ports: [ { port: 5432, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
        - {}
      podSelector: { matchLabels: { app.kubernetes.io/part-of: app-backups } }
      policyTypes: [ Egress ]
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Forbids every flow that no other policy allows }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: default-deny }
      name: default-deny
      namespace: postgres
    spec: { podSelector: {}, policyTypes: [ Ingress, Egress ] }
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: Lets every pod resolve names }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: name-resolution }
      name: name-resolution
      namespace: postgres
    spec:
      egress:
        - ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
          to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
      podSelector: {}
      policyTypes: [ Egress ]
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: The traffic of postgres }
      labels: { app.kubernetes.io/managed-by: pulumi, app.kubernetes.io/name: postgres }
      name: postgres
      namespace: postgres
    spec:
      egress:
        - ports: [ { port: 6443, protocol: TCP } ]
          to:
            - { ipBlock: { cidr: 10.69.1.11/32 } }
            - { ipBlock: { cidr: 10.69.1.12/32 } }
            - { ipBlock: { cidr: 10.69.1.13/32 } }
        - { ports: [ { port: 443, protocol: TCP } ], to: [ { ipBlock: { cidr: 10.43.0.1/32 } } ] }
        - ports: [ { port: 5432, protocol: TCP }, { port: 8000, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
      ingress:
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
              podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }
          ports: [ { port: 9187, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: cnpg-system } }
              podSelector: { matchLabels: { app.kubernetes.io/name: cloudnative-pg } }
          ports: [ { port: 5432, protocol: TCP }, { port: 8000, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
          ports: [ { port: 5432, protocol: TCP }, { port: 8000, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: hydra } }
              podSelector: { matchLabels: { app.kubernetes.io/name: hydra } }
          ports: [ { port: 5432, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: hydra } }
              podSelector: { matchLabels: { app.kubernetes.io/name: hydra-automigrate } }
          ports: [ { port: 5432, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { app.kubernetes.io/part-of: app-backups } }
          ports: [ { port: 5432, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: apps } }
              podSelector: { matchLabels: { app.kubernetes.io/name: backend, app.kubernetes.io/part-of: apps } }
          ports: [ { port: 5432, protocol: TCP } ]
        - from:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: apps } }
              podSelector: { matchLabels: { app.kubernetes.io/name: backend-before, app.kubernetes.io/part-of: apps } }
          ports: [ { port: 5432, protocol: TCP } ]
      podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
      policyTypes: [ Ingress, Egress ]
- ClusterPatch:
    apiVersion: postgresql.cnpg.io/v1
    kind: Cluster
    metadata: { annotations: { pulumi.com/waitFor: condition=Ready }, name: postgres, namespace: postgres }
    spec:
      enablePDB: true
      imageName: ghcr.io/cloudnative-pg/postgresql:18.4-standard-trixie
      instances: 3
      postgresql: { parameters: { work_mem: 8MB } }
      resources: { limits: { memory: 1Gi }, requests: { cpu: 50m, memory: 256Mi } }
      smartShutdownTimeout: 15
      storage: { resizeInUseVolumes: false, size: 20Gi }
- Database:
    apiVersion: postgresql.cnpg.io/v1
    kind: Database
    metadata:
      annotations: { pulumi.com/waitFor: "jsonpath={.status.applied}=true" }
      name: backend
      namespace: postgres
    spec:
      cluster: { name: postgres }
      databaseReclaimPolicy: retain
      encoding: UTF8
      icuLocale: und
      localeCType: C.UTF-8
      localeProvider: icu
      name: backend
      owner: backend
      template: template0
- Database:
    apiVersion: postgresql.cnpg.io/v1
    kind: Database
    metadata:
      annotations: { pulumi.com/waitFor: "jsonpath={.status.applied}=true" }
      name: hydra
      namespace: postgres
    spec:
      cluster: { name: postgres }
      databaseReclaimPolicy: retain
      encoding: UTF8
      icuLocale: und
      localeCType: C.UTF-8
      localeProvider: icu
      name: hydra
      owner: hydra
      template: template0
- DatabaseRole:
    apiVersion: postgresql.cnpg.io/v1
    kind: DatabaseRole
    metadata:
      annotations: { pulumi.com/waitFor: "jsonpath={.status.applied}=true" }
      name: backend
      namespace: postgres
    spec:
      cluster: { name: postgres }
      databaseRoleReclaimPolicy: retain
      login: true
      name: backend
      passwordSecret: { name: account-backend }
- DatabaseRole:
    apiVersion: postgresql.cnpg.io/v1
    kind: DatabaseRole
    metadata:
      annotations: { pulumi.com/waitFor: "jsonpath={.status.applied}=true" }
      name: hydra
      namespace: postgres
    spec:
      cluster: { name: postgres }
      databaseRoleReclaimPolicy: retain
      login: true
      name: hydra
      passwordSecret: { name: account-hydra }
- NetworkPolicy:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      annotations: { description: One of bramble:apps in the stack file }
      labels:
        app.kubernetes.io/component: app
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: backend
        app.kubernetes.io/part-of: apps
        app.kubernetes.io/version: 1.8.0
      name: backend
      namespace: apps
    spec:
      egress:
        - ports: [ { port: 53, protocol: UDP }, { port: 53, protocol: TCP } ]
          to: [ { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } } ]
        - ports: [ { port: 5432, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: postgres } }
              podSelector: { matchLabels: { cnpg.io/cluster: postgres } }
        - ports: [ { port: 6379, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: valkey } }
              podSelector: { matchLabels: { app.kubernetes.io/name: valkey } }
        - ports: [ { port: 4317, protocol: TCP }, { port: 4318, protocol: TCP } ]
          to:
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: tracing } }
              podSelector: { matchLabels: { app.kubernetes.io/name: jaeger } }
        - to:
            - ipBlock:
                cidr: 0.0.0.0/0
                except: [ 10.0.0.0/8, 100.64.0.0/10, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 ]
      ingress:
        - from:
            - podSelector: { matchLabels: { app.kubernetes.io/name: web, app.kubernetes.io/part-of: apps } }
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } }
              podSelector: { matchLabels: { app.kubernetes.io/name: traefik } }
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
              podSelector: { matchLabels: { app.kubernetes.io/name: blackbox-exporter } }
            - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: ops } }
              podSelector: { matchLabels: { app.kubernetes.io/name: status-page } }
          ports: [ { port: 8000, protocol: TCP } ]
      podSelector: { matchLabels: { app.kubernetes.io/name: backend, app.kubernetes.io/part-of: apps } }
      policyTypes: [ Ingress, Egress ]
- Secret:
    apiVersion: v1
    data: "[secret]"
    kind: Secret
    metadata:
      annotations: { description: One of bramble:apps in the stack file }
      labels:
        app.kubernetes.io/component: app
        app.kubernetes.io/managed-by: pulumi
        app.kubernetes.io/name: backend
        app.kubernetes.io/part-of: apps
        app.kubernetes.io/version: 1.8.0
      name: backend
      namespace: apps
