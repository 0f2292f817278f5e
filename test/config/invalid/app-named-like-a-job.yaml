# expect: bramble:apps.wiki-before: needs the name wiki-before, and so does apps.wiki.before: give the newer one another name or path
apps:
  wiki: { image: "example.com/wiki:1.0", before: [migrate] }
  wiki-before: { image: "example.com/wiki:0.9" }
