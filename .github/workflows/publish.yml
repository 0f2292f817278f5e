name: Publish

# A tag such as v0.2.0 publishes that version to npm, with a signed statement of the commit and the
# run it was made by. The secret NPM_TOKEN may publish the package that package.json names.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: The tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      # As root: it installs system packages.
      - name: Checks and unit tests
        run: sudo env "PATH=$PATH" bash .ci/run --checks
      - name: The package installs and runs
        run: sudo env "PATH=$PATH" bash .ci/run --slot package

  # The tests run the newest releases of other people's packages, so only this job may sign.
  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - run: npm ci --no-audit --no-fund
      # npm accepts the statement only if the package names the repository it comes from.
      - run: npm pkg set "repository.url=git+https://github.com/$GITHUB_REPOSITORY.git"
      - run: npm publish --provenance --access public
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
