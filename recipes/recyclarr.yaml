# yaml-language-server: $schema=../node_modules/@bramble-k3s/bramble/include.schema.json
#
# Recyclarr copies quality profiles from the TRaSH Guides into Radarr and Sonarr every night.
# Copy this file into a folder that `bramble:include` names, as docs/media-recipes.md shows.
# Its image has not run in Bramble's tests. The settings follow the maker's Dockerfile and source.
#
# Left to set by hand:
# 1. Before `pulumi up`, choose your profiles below: https://recyclarr.dev explains the file. Each
#    run overwrites the size limits, and the profiles and custom formats with the guides' names.
# 2. After the first run, choose the new profiles in Seerr, under Settings > Services,
#    and in Radarr and Sonarr for the titles that you have.
apps:
  recyclarr:
    image: ghcr.io/recyclarr/recyclarr:9.5.0
    args: [recyclarr, sync, --log] # without arguments, the image runs a server
    schedule: 40 5 * * * # to run it now: bramble apps restart recyclarr
    uses: [radarr, sonarr]
    environment:
      RECYCLARR_DATA_DIR: /tmp/recyclarr # keeps its copy of the guides out of the backups
    resources: { memory: 128Mi, memoryLimit: 512Mi }
    volumes:
      /config: { size: 100Mi } # its record of the profiles and formats that it has created
    files:
      /config/recyclarr.yml: |
        radarr:
          movies:
            base_url: !env_var RADARR_URL
            api_key: !env_var RADARR_API_KEY
            quality_definition:
              type: movie
            quality_profiles:
              - trash_id: d1d67249d3890e49bc12e275d989a7e9 # HD Bluray + WEB
        sonarr:
          series:
            base_url: !env_var SONARR_URL
            api_key: !env_var SONARR_API_KEY
            quality_definition:
              type: series
            quality_profiles:
              - trash_id: 72dae194fc92bf828f32cde7744e51a1 # WEB-1080p
