name: Plan

# What a pull request changes in each stack, in one comment per stack. Nothing here has a secret or
# reaches a host or cluster: plans are made in process, with encrypted values left closed.
on:
  pull_request:
  # The repository of your own folder calls it: docs/delivery.md.
  workflow_call:

permissions: {}

concurrency:
  group: plan-${{ github.ref }}
  cancel-in-progress: true

jobs:
  plan:
    name: Plan
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    env:
      BASE: ${{ github.event.pull_request.base.sha }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - name: The command of a clone, in your own folder too
        run: test -e bramble || ln -s node_modules/.bin/bramble bramble
      - name: Rendered files are those that the configuration asks for
        run: |
          for file in Pulumi.*.yaml; do
            stack=${file#Pulumi.}
            stack=${stack%.yaml}
            ./bramble gitops render --stack "$stack" --check
          done
      - name: Plan each stack against the base
        run: |
          mkdir plans
          for file in Pulumi.*.yaml; do
            stack=${file#Pulumi.}
            stack=${stack%.yaml}
            code=0
            ./bramble plan --stack "$stack" --against "$BASE" --markdown >"plans/$stack.md" || code=$?
            # 2 and 3 say that something differs, which a pull request is for.
            [[ $code -eq 0 || $code -eq 2 || $code -eq 3 ]] || exit "$code"
            cat "plans/$stack.md" >>"$GITHUB_STEP_SUMMARY"
            # A stack that stays as it is needs a comment only where it had one.
            printf '%s\n' "$code" >"plans/$stack.code"
          done
      - uses: actions/upload-artifact@v7
        with:
          name: plans
          path: plans
          retention-days: 7
      # A resource that was renamed without an alias is deleted by the next `pulumi up`: with one of a
      # host, k3s is uninstalled. What the stack files themselves remove is meant.
      - name: The new code removes nothing from the stacks as they were
        run: |
          # Any YAML file may be one that a stack includes.
          git restore --source "$BASE" -- '*.y*ml' ':!Pulumi.yaml'
          for file in Pulumi.*.yaml; do
            stack=${file#Pulumi.}
            code=0
            ./bramble plan --stack "${stack%.yaml}" --against "$BASE" || code=$?
            [[ $code -eq 0 || $code -eq 2 ]] || exit "$code"
          done

  # Of all this, only what writes may write, and it runs no code of the pull request. A fork's token
  # may not comment: there, the plans stand in the summary of the run.
  comment:
    name: Comment
    needs: plan
    # Also when the last step of the plan failed: the comment names what is removed.
    if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      pull-requests: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: plans
          path: plans
      - name: One comment per stack
        env:
          GH_TOKEN: ${{ github.token }}
          COMMENTS: repos/${{ github.repository }}/issues/${{ github.event.pull_request.number }}/comments
          COMMENT: repos/${{ github.repository }}/issues/comments
        run: |
          for plan in plans/*.md; do
            stack=$(basename "$plan" .md)
            mark="<!-- bramble-plan:$stack -->"
            id=$(gh api --paginate "$COMMENTS" |
              jq -r --arg mark "$mark" \
                '.[] | select(.user.type == "Bot" and (.body | startswith($mark))) | .id' |
              head -n 1)
            if [[ -n $id ]]; then
              gh api --silent --method PATCH "$COMMENT/$id" --field "body=@$plan"
            elif [[ $(cat "plans/$stack.code") != 0 ]]; then
              gh api --silent --method POST "$COMMENTS" --field "body=@$plan"
            fi
          done
