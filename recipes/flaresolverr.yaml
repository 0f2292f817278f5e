# yaml-language-server: $schema=../node_modules/@bramble-k3s/bramble/include.schema.json
#
# FlareSolverr opens an indexer's pages in a browser when Cloudflare keeps Prowlarr out.
# Copy this file into a folder that `bramble:include` names, as docs/media-recipes.md shows.
# Its image has not run in Bramble's tests. The settings follow the maker's Dockerfile and source.
#
# Left to set by hand:
# 1. In Prowlarr, under Settings > Indexers, add the proxy FlareSolverr with the host
#    http://flaresolverr:8191 and a tag.
# 2. Give that tag to each indexer that needs it.
apps:
  flaresolverr:
    image: ghcr.io/flaresolverr/flaresolverr:v3.5.2
    user: 1000 # the image names this user, and Kubernetes needs the number
    # It has no login, and opens any page for any caller. So give it no `host` and no `address`.
    port: 8191
    health: /health
    # Each request starts a Chromium, which is told not to use /dev/shm.
    resources: { memory: 256Mi, memoryLimit: 1536Mi }
    volumes:
      /config: { tmpfs: 16Mi } # the image declares this folder, and keeps nothing there by default
media:
  apps:
    # A `uses` of Prowlarr in your stack file replaces this list, so repeat flaresolverr in it.
    prowlarr: { uses: [flaresolverr] }
