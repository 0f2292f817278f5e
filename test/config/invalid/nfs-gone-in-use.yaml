# expect: bramble:media.storage.mediaClass: nfs-client needs an NFS server: replace the one that is gone in storage.nfs, name another class (local-path keeps the data on one host), or set media.enabled to false
# expect: bramble:apps.photos.volumes./a.shared: needs an NFS server: replace the one that is gone in storage.nfs, or leave it out and run one replica
# expect: bramble:apps.photos.volumes./b.storageClass: needs an NFS server: replace the one that is gone in storage.nfs, or leave it out
# expect: bramble:apps.photos.volumes./c.nfs: is on nas, which is gone, and Bramble has no backup of such a folder: name another folder, remove it, or set `enabled: false`
storage: { nfs: { server: nas, path: /export, state: gone } }
media: { storage: { configClass: local-path } }
apps:
  photos:
    image: acme/photos:1
    volumes:
      /a: { size: 1Gi, shared: true }
      /b: { size: 1Gi, storageClass: nfs-client }
      /c: { nfs: "nas:/photos" }
      /d: { nfs: "other:/photos", backup: false }
