name: Lab

on:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: lab-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    # Named, it has pipefail.
    shell: bash

jobs:
  lab:
    name: Real k3s, providers, charts and images on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Make room for the images of four hosts
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup
      # As on a laptop, the lab calls sudo and loads its kernel modules. A public repository's runner has
      # 16 GB, which is close to what the lab asks for, so the run itself decides whether that is enough.
      - name: Deploy, and ask the guestbook over HTTPS
        run: ./bramble lab up --k3s release --ignore-memory | tee lab.log
      - name: Nothing was a stand-in or skipped
        run: if grep -E 'STAND-IN|skipped:' lab.log; then exit 1; fi
      - name: A second update changes nothing
        run: ./bramble lab run pulumi up --yes --expect-no-changes
      - name: The apps answer
        run: ./bramble lab run apps check
      - name: Grafana's data sources answer, and a pod's log is in Loki
        run: sudo env "PATH=$PATH" .github/ask-grafana.sh
      - name: Destroy
        run: ./bramble lab run pulumi destroy --yes
      - name: What is wrong
        if: failure()
        run: ./bramble lab run doctor
