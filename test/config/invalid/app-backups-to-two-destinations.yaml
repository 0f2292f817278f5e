# expect: bramble:ops.appBackups: names s3 and nfs: keep exactly one
storage: { nfs: { server: nas.lan, path: /export } }
ops:
  appBackups:
    s3: { endpoint: https://s3.example.org, bucket: bramble }
    nfs: { server: copies.lan, path: /copies }
media: {}
