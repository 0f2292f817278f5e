volume:
  apiVersion: v1
  kind: PersistentVolume
  metadata:
    name: media-app-backups-72c97f
    labels:
      app.kubernetes.io/name: app-backups
      app.kubernetes.io/component: backup
      app.kubernetes.io/part-of: app-backups
      app.kubernetes.io/version: 0.19.1
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Where the apps' configurations are copied to }
  spec:
    accessModes: [ ReadWriteMany ]
    capacity: { storage: 1Gi }
    storageClassName: ""
    persistentVolumeReclaimPolicy: Retain
    mountOptions: [ nfsvers=4.1, hard ]
    nfs: { server: nas.lan, path: /export/copies }
    claimRef: { name: app-backups, namespace: media }
claim:
  apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: app-backups
    namespace: media
    labels:
      app.kubernetes.io/name: app-backups
      app.kubernetes.io/component: backup
      app.kubernetes.io/part-of: app-backups
      app.kubernetes.io/version: 0.19.1
      app.kubernetes.io/managed-by: pulumi
    annotations: { description: Where the apps' configurations are copied to, pulumi.com/skipAwait: "true" }
  spec:
    accessModes: [ ReadWriteMany ]
    storageClassName: ""
    volumeName: media-app-backups-72c97f
    resources: { requests: { storage: 1Gi } }
