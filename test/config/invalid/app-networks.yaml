# expect: bramble:apps.two.patch.containers[0].name: names none of the pod's containers (two): correct it, or give a new container its `image`
# expect: bramble:apps.three.sidecars.three: is the name of another container in the pod: choose another
# expect: bramble:apps.three.aliases: has no effect without `networks`: name one
# expect: bramble:apps.one.aliases: two also leads to the app two in the network blog: remove it here or there
apps:
  one: { image: "acme/one:1", networks: [blog], aliases: [two] }
  two: { image: "acme/two:1", networks: [blog], patch: { containers: [{ name: tow }] } }
  three: { image: "acme/three:1", aliases: [db], sidecars: { three: { image: "acme/vpn:1" } } }
