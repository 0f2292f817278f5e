name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  secrets:
    name: No secret in files or history
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: docker run --rm --volume "$PWD:/repo" ghcr.io/gitleaks/gitleaks:v8.30.1 git --redact /repo

  ci:
    name: Checks and unit tests
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # As root: it installs system packages.
      - name: Checks and unit tests
        run: sudo env "PATH=$PATH" bash .ci/run --checks

  slots:
    name: List the slots
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - id: list
        shell: bash
        run: |
          node cli/ensureDependencies.cjs
          names=$(npm run --silent tier -- all --list | jq --raw-input --compact-output 'split(" ")')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  slot:
    name: ${{ matrix.slot }}
    needs: slots
    runs-on: ubuntu-24.04
    # Each job first builds the lab. A build or a slot that hangs ends sooner, with its reason.
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        slot: ${{ fromJSON(needs.slots.outputs.names) }}
    steps:
      - uses: actions/checkout@v7
        with:
          # Some slots update from earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version-file: lab/go.mod
          cache: false
      - if: matrix.slot == 'signatures'
        uses: sigstore/cosign-installer@881c63bd87e38389154debd8331404ce7ca8a3ab # v4.1.4
      - name: Make room for Go's caches, the hosts and their saved copy
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      # That one slot needs two releases, which the stand-in has. With one, it would skip every test.
      - name: Download the pinned k3s release
        if: matrix.slot != 'going-back'
        run: |
          node cli/ensureDependencies.cjs
          node --import tsx --eval 'require("./lab/k3s.ts").downloadRelease(console.error)
            .then(({ directory }) => console.log("BRAMBLE_K3S_DIRECTORY=" + directory))' >>"$GITHUB_ENV"
      # As root: the lab's hosts are made of namespaces.
      - name: Run it with the official providers, and real k3s where its tier takes that
        env:
          SLOT: ${{ matrix.slot }}
        run: sudo --preserve-env=BRAMBLE_K3S_DIRECTORY env "PATH=$PATH" bash .ci/run --slot "$SLOT"
