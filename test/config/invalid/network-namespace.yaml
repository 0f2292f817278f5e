# expect: bramble:media.namespace: network-blog belongs to a network in apps.one.networks: choose another namespace, or rename the network
# expect: bramble:releases.network-shop.namespace: network-shop belongs to a network in apps.one.networks: choose another namespace, or rename the network
storage: { nfs: { server: nas, path: /srv } }
media: { namespace: network-blog }
apps:
  one: { image: "acme/one:1", networks: [blog, shop] }
releases:
  network-shop: { chart: shop, repository: "https://example.org", version: 1.0.0 }
  network-tools: { chart: tools, repository: "https://example.org", version: 1.0.0 }
