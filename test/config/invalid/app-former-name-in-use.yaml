# expect: bramble:apps.diary.formerly: notes is in use, and two apps cannot have the same data: remove it here or there
apps: { notes: { image: "acme/notes:1" }, diary: { image: "acme/notes:1", formerly: notes } }
