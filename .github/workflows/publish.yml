name: Publish

# A tag such as v0.2.0 publishes that version to npm, with a signed statement of the commit and the
# run it was made by. The secret NPM_TOKEN may publish the package that package.json names.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read
  id-token: write

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
      - name: The tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm test
      - run: npm run test:slow
      - run: npm run test:package
      # npm accepts the statement only if the package names the repository it comes from.
      - run: npm pkg set "repository.url=git+https://github.com/$GITHUB_REPOSITORY.git"
      - run: npm publish --provenance --access public
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
