# expect: bramble:ssh.user: 1000 is not text: put it in quotes
ssh: { requireHostKeys: false, user: 1000 }
