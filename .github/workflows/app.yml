name: App

# From an app's repository to a signed image: docs/delivery.md shows the lines that call this. Tests run
# the steps with an id in the lab, too.
on:
  workflow_call:
    inputs:
      test:
        description: Command that tests the code. Without it, the stage `test` of the Dockerfile does.
        type: string
        default: ""

permissions: {}

jobs:
  build:
    name: Test and build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    outputs:
      image: ${{ steps.build.outputs.image }}
      digest: ${{ steps.build.outputs.digest }}
    env:
      REGISTRY: ghcr.io
      PLATFORMS: linux/amd64,linux/arm64
      # Forks may not push, and what is not merged need not be.
      PUSH: ${{ github.event_name != 'pull_request' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: anchore/scan-action/download-grype@11983a512817154c80a9db660c1a184be7513ed6 # v7.4.3
        id: grype
      - name: Prepare builds for both processors, and log in
        env:
          TOKEN: ${{ github.token }}
        run: |
          sudo apt-get update --quiet
          sudo apt-get install --quiet --yes --no-install-recommends binfmt-support qemu-user-static
          docker buildx create --use
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Test
        id: test
        env:
          COMMAND: ${{ inputs.test }}
        run: |
          if [[ -n $COMMAND ]]; then
            bash -euo pipefail -c "$COMMAND"
          elif grep -qiE '^FROM .+ AS test$' Dockerfile; then
            docker buildx build --target test .
          else
            echo "skipped: the Dockerfile has no stage test, and the workflow no input test"
          fi
      - name: Scan the code
        env:
          GRYPE: ${{ steps.grype.outputs.cmd }}
        run: $GRYPE dir:. --only-fixed --fail-on high
      # The image comes with a list of its content (SBOM) and its provenance.
      - name: Build
        id: build
        run: |
          image=$REGISTRY/${GITHUB_REPOSITORY,,}
          options=(--platform "$PLATFORMS" --cache-from "type=registry,ref=$image:cache")
          if [[ $PUSH != true ]]; then
            docker buildx build "${options[@]}" --output type=cacheonly .
            exit
          fi
          # Nobody looks for this tag: the image gets its version when it is signed.
          docker buildx build "${options[@]}" --cache-to "type=registry,ref=$image:cache,mode=max" \
            --sbom true --provenance mode=max --metadata-file "$RUNNER_TEMP/build.json" \
            --tag "$image:unsigned" --push .
          jq --raw-output --arg image "$image" \
            '"image=\($image)", "digest=\(.["containerimage.digest"])"' \
            "$RUNNER_TEMP/build.json" >>"$GITHUB_OUTPUT"

  # Only this job may sign, and it runs no code of the repository.
  sign:
    name: Scan and sign
    needs: build
    if: needs.build.outputs.digest != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      packages: write
      id-token: write
    env:
      IMAGE: ${{ needs.build.outputs.image }}
      DIGEST: ${{ needs.build.outputs.digest }}
    steps:
      - uses: anchore/scan-action/download-grype@11983a512817154c80a9db660c1a184be7513ed6 # v7.4.3
        id: grype
      - uses: sigstore/cosign-installer@881c63bd87e38389154debd8331404ce7ca8a3ab # v4.1.4
      - name: Log in
        env:
          TOKEN: ${{ github.token }}
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Scan the image
        id: scan
        env:
          GRYPE: ${{ steps.grype.outputs.cmd }}
        run: $GRYPE "registry:$IMAGE@$DIGEST" --only-fixed --fail-on high
      - name: Sign it and give it a version
        id: sign
        run: |
          cosign sign --yes "$IMAGE@$DIGEST"
          # Renovate orders versions by their numbers.
          version=$(date --utc +%Y.%-m%d).$GITHUB_RUN_NUMBER
          skopeo copy --all --preserve-digests "docker://$IMAGE@$DIGEST" "docker://$IMAGE:$version"
          echo "Signed: \`$IMAGE:$version@$DIGEST\`" >>"$GITHUB_STEP_SUMMARY"
