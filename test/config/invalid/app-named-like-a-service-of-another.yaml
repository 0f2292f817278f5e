# expect: bramble:apps.git-address: needs the name git-address, and so does apps.git.address: give the newer one another name or path
apps:
  git:
    {
      image: "example.com/git:1",
      port: 80,
      ports: { ssh: 22 },
      host: git,
      login: gate,
      address: 192.168.1.151,
    }
  git-address: { image: "example.com/git:1" }
