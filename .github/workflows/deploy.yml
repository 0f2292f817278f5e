name: Deploy

# From a merged stack file to the cluster, called by the repository of your own folder: docs/delivery.md.
on:
  workflow_call:
    inputs:
      stack:
        description: Stack to deploy, also the name of its GitHub environment.
        type: string
        required: true
      next:
        description: Stack that gets the same versions of the apps afterwards, by a pull request.
        type: string
        default: ""

permissions: {}

jobs:
  deploy:
    name: Deploy ${{ inputs.stack }}
    # At home, where the hosts are. Passphrase and state are there and nowhere at GitHub.
    runs-on: self-hosted
    timeout-minutes: 120
    environment: ${{ inputs.stack }}
    concurrency:
      group: deploy-${{ inputs.stack }}
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: npm ci --no-audit --no-fund
      - name: Keep downloaded charts outside the checkout
        run: mkdir -p ~/.cache/bramble/kept-charts .bramble && ln -sfn ~/.cache/bramble/kept-charts .bramble/charts
      # Ends when every app is ready, or fails with the reason.
      - name: pulumi up
        env:
          STACK: ${{ inputs.stack }}
          # Otherwise the outputs would follow the error.
          PULUMI_OPTION_SUPPRESS_OUTPUTS: "true"
        shell: bash
        run: |
          PATH=$PATH:$HOME/.pulumi/bin
          # The stack's own passphrase, if the runner has one that opens it; else the runner's.
          shared=${PULUMI_CONFIG_PASSPHRASE_FILE:-$HOME/.config/bramble/none}
          file=$(dirname "$shared")/$STACK.passphrase
          own=(env -u PULUMI_CONFIG_PASSPHRASE "PULUMI_CONFIG_PASSPHRASE_FILE=$file")
          if [[ -f $file ]] && "${own[@]}" pulumi config --show-secrets --non-interactive --stack "$STACK" &>/dev/null; then
            "${own[@]}" pulumi up --yes --stack "$STACK"
          else
            pulumi up --yes --stack "$STACK"
          fi
      # The first run and a rotation write them into the stack file, and this checkout is thrown away.
      - name: Keep the keys of the backups
        if: always()
        env:
          STACK: ${{ inputs.stack }}
        run: |
          file=Pulumi.$STACK.yaml
          if git diff --quiet -- "$file"; then exit 0; fi
          mkdir -p ~/.config/bramble && cp "$file" ~/.config/bramble/
          echo "::error::$file in Git lacks the keys of the backups: commit the runner's ~/.config/bramble/$file, which has them encrypted"
          exit 1

  promote:
    name: Propose for ${{ inputs.next }}
    needs: deploy
    if: inputs.next != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      pull-requests: write
    env:
      STACK: ${{ inputs.stack }}
      NEXT: ${{ inputs.next }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - name: Write the changes to the files of the next stack
        id: promote
        # Named, it has pipefail.
        shell: bash
        run: npx bramble apps promote "$NEXT" --stack "$STACK" | tee "$RUNNER_TEMP/promoted"
      - name: Open or renew the pull request
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if git diff --quiet; then exit 0; fi
          # Only a stack that Argo CD delivers has files that can be out of date.
          npx bramble gitops render --stack "$NEXT" --check || npx bramble gitops render --stack "$NEXT"
          # In its text, because GitHub starts no other workflow for a pull request of this token.
          code=0
          npx bramble plan --stack "$NEXT" --against HEAD --markdown >"$RUNNER_TEMP/plan" || code=$?
          [[ $code -eq 0 || $code -eq 2 || $code -eq 3 ]] || exit "$code"
          # What was left, such as a new secret, is what the reviewer must add by hand.
          printf '\n~~~text\n%s\n~~~\n' "$(cat "$RUNNER_TEMP/promoted")" >>"$RUNNER_TEMP/plan"
          git config user.name "github-actions[bot]"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          git switch --create "promote-$NEXT"
          git commit --all --message "Promote to $NEXT" --message "$(cat "$RUNNER_TEMP/promoted")"
          git push --force origin "promote-$NEXT"
          # `edit` would also find one that is merged.
          gh pr create --head "promote-$NEXT" --title "Promote to $NEXT" --body-file "$RUNNER_TEMP/plan" ||
            gh pr edit "promote-$NEXT" --body-file "$RUNNER_TEMP/plan"
