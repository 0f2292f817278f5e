# expect: bramble:apps.photos.volumes./a.size: is missing: set it, such as 5Gi, or name an existing folder with `nfs` or `hostPath`
# expect: bramble:apps.photos.volumes./b.size: is missing: one of the apps with the volume uploads has to give it, such as 5Gi
# expect: bramble:apps.photos.volumes./c.size: does not go with `nfs`: remove one of them
# expect: bramble:apps.photos.volumes./d.hostPath: is on one host: name that host in `node`
# expect: bramble:apps.photos.volumes./e.media: needs the media stack, with its library on the server in storage.nfs: name the folder with `nfs` or `hostPath` instead
# expect: bramble:apps.photos.files./f: /f is mounted twice: remove one
# expect: bramble:apps.photos.files./f/settings: would be written to /f, which Bramble does not change: put the file there yourself
apps:
  photos:
    image: acme/photos:1
    volumes:
      /a: {}
      /b: { name: uploads }
      /c: { nfs: "nas:/c", size: 1Gi }
      /d: { hostPath: /srv/d }
      /e: { media: true }
      /f: { nfs: "nas:/f", backup: false }
    files: { /f/settings: { text: first, writable: true }, /f: text }
