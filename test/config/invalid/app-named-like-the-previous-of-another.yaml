# expect: bramble:apps.notes-previous: needs the name notes-previous, and so does apps.notes.previous: give the newer one another name or path
apps:
  notes:
    image: example.com/notes:1
    port: 80
    host: notes
    previous: { url: "http://192.168.1.60", percent: 50 }
  notes-previous: { image: "example.com/notes:0", port: 80 }
