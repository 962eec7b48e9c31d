# Save as .github/workflows/deploy.yaml.
#
# Create the environments prod-plan and prod in the repository, each with the secrets KUBECONFIG_BASE64 and
# TAZUNA_PLAN_KEY. Limit both to the branch main. A private repository needs GitHub Pro or Team for environments.
# The environment staging needs a KUBECONFIG_BASE64 too. Limit it to main.
# The environment preview needs one without permissions in production, since every branch can read it.
# Store each kubeconfig as one line: base64 <kubeconfig | tr -d '\n'
#
# Choose how a person approves a plan for production:
# - Let prod require a reviewer, and then set the repository variable PROD_HAS_REVIEWER to true.
#   A private repository can only require a reviewer with GitHub Enterprise.
# - Otherwise start this workflow by hand, with the run ID from the plan's summary.
#
# The plugin has no release yet. Run `make archive` in its clone, on Linux with x86-64. Upload bin/krew/tazuna.tar.gz
# to a server that your jobs can reach. Set ARCHIVE to its URL, and ARCHIVE_SHA256 to its SHA-256 checksum.
name: deploy

on:
  pull_request:
    types: [opened, reopened, synchronize, closed]
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      extra_flags:
        description: Flags for a refused release, such as --fail-on=-drift --remove-added
        type: string
      plan_run:
        description: ID of an earlier run. Applies its plan to production, and does nothing else
        type: string
  schedule:
    - cron: "17 5 * * *"

permissions:
  contents: read

# Only the runs of one pull request take turns. So a release that awaits approval blocks no other run.
concurrency: deploy-${{ github.event.number || github.run_id }}

defaults:
  run:
    shell: bash

env:
  ARCHIVE: FILL-IN
  ARCHIVE_SHA256: FILL-IN
  EXTRA_FLAGS: ${{ inputs.extra_flags }} # in the text of a script, the input could run commands
  IMAGE: registry.example.com/shop/web

jobs:
  diff:
    if: github.event_name == 'pull_request' && github.event.action != 'closed'
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - &install
        run: |
          curl -fsSL -o "$RUNNER_TEMP/tazuna.tgz" "$ARCHIVE"
          echo "$ARCHIVE_SHA256  $RUNNER_TEMP/tazuna.tgz" | sha256sum -c -
          sudo tar -xzf "$RUNNER_TEMP/tazuna.tgz" -C /usr/local/bin kubectl-tazuna
      - run: |
          kubectl-tazuna diff -e prod --against-ref "origin/$GITHUB_BASE_REF..." --exit-code=false -o markdown >comment.md
          cat comment.md >>"$GITHUB_STEP_SUMMARY"
      - if: github.event.pull_request.head.repo.full_name == github.repository # a fork can't comment
        run: |
          # All workflows comment as the same bot. A hidden first line marks the comment of this job.
          export MARKER="<!-- kubectl-tazuna: $GITHUB_WORKFLOW/$GITHUB_JOB -->"
          printf '%s\n\n' "$MARKER" | cat - comment.md >marked.md
          issues="repos/$GITHUB_REPOSITORY/issues"
          own='.[] | select(.user.login == "github-actions[bot]" and (.body | startswith(env.MARKER))) | .id'
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$own" | tail -n 1)
          if [ -n "$id" ]; then
            gh api --silent --method PATCH "$issues/comments/$id" --field body=@marked.md
          else
            gh api --silent --method POST "$issues/$NUMBER/comments" --field body=@marked.md
          fi
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}

  preview: # needs the environment "pr-*" in the tazuna.yaml
    # The pull requests of forks and of Dependabot get no secrets.
    if: github.event.pull_request.head.repo.full_name == github.repository && github.event.pull_request.user.login != 'dependabot[bot]'
    runs-on: ubuntu-latest
    environment: preview
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the check older-commit needs the history
          persist-credentials: false
      - *install
      - &login
        run: |
          # GitHub would mask each line of a plain kubeconfig, such as "apiVersion: v1", also in the plan's summary.
          export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
          printenv KUBECONFIG_TEXT | base64 -d >"$KUBECONFIG"
          secrets='{range .users[*].user}{.token}{"\n"}{.client-key-data}{"\n"}{end}'
          kubectl config view --raw -o "jsonpath=$secrets" | sed -n 's/^./::add-mask::&/p'
          echo "KUBECONFIG=$KUBECONFIG" >>"$GITHUB_ENV"
        env:
          KUBECONFIG_TEXT: ${{ secrets.KUBECONFIG_BASE64 }}
      - run: |
          # If you cancel a job, only the step's own process gets a signal. With exec, that is the plugin and not bash.
          if [ "$ACTION" = closed ]; then
            export TAZUNA_DESTROY_EXECUTABLE=true
            exec kubectl-tazuna destroy -e "pr-$NUMBER" --prune-protected --yes
          else
            exec kubectl-tazuna apply -e "pr-$NUMBER" --prune --image "$IMAGE:$GITHUB_SHA" --yes
          fi
        env:
          ACTION: ${{ github.event.action }}
          NUMBER: ${{ github.event.number }}

  old-previews: # a pull request that is closed with conflicts starts no workflow
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    environment: preview
    permissions:
      contents: read
      pull-requests: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - *install
      - *login
      - run: |
          kubectl-tazuna status -o json >status.json
          numbers=$(jq -r '.previews[]?.environment | select(test("^pr-[0-9]+$")) | ltrimstr("pr-")' status.json)
          code=0
          for number in $numbers; do
            # Only the answer "closed" removes a preview. An outage removes nothing.
            state=$(gh api "repos/$GITHUB_REPOSITORY/pulls/$number" --jq .state) || code=1
            if [ "$state" = closed ]; then
              TAZUNA_DESTROY_EXECUTABLE=true kubectl-tazuna destroy -e "pr-$number" --prune-protected --yes || code=1
            fi
          done
          exit "$code"
        env:
          GH_TOKEN: ${{ github.token }}

  staging:
    if: github.event_name == 'push' || (github.event_name == 'workflow_dispatch' && !inputs.plan_run)
    runs-on: ubuntu-latest
    environment: staging
    concurrency: staging
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - *install
      - run: |
          # Only these flags are allowed. For example, --context would bypass the approver, and --show-secrets would leak.
          allowed='--fail-on=-[a-z-]+(,-[a-z-]+)*|--recreate|--force-conflicts|--remove-added|--prune-protected'
          for flag in $EXTRA_FLAGS; do
            if ! printf '%s\n' "$flag" | grep -Eqx -e "$allowed"; then
              echo "EXTRA_FLAGS only takes --fail-on=-TYPE, --recreate, --force-conflicts, --remove-added and --prune-protected" >&2
              exit 1
            fi
          done
      - *login
      - run: |
          # shellcheck disable=SC2086 # each flag is a word
          exec kubectl-tazuna apply -e staging --prune --image "$IMAGE:$GITHUB_SHA" --atomic --lock-timeout 10m --yes $EXTRA_FLAGS

  plan:
    needs: staging # that job has checked EXTRA_FLAGS
    runs-on: ubuntu-latest
    environment: prod-plan
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - *install
      - *login
      - run: |
          printf 'Extra flags: %s\n\n' "${EXTRA_FLAGS:-none}" >>"$GITHUB_STEP_SUMMARY"
          # Staging may already run a later commit, so the plan names its own image.
          # shellcheck disable=SC2086 # each flag is a word
          kubectl-tazuna plan -e prod --prune --image "$IMAGE:$GITHUB_SHA" --exit-code=false --save plan.json -o markdown $EXTRA_FLAGS >>"$GITHUB_STEP_SUMMARY"
          printf '\nRun ID: %s\n' "$GITHUB_RUN_ID" >>"$GITHUB_STEP_SUMMARY"
        env:
          TAZUNA_PLAN_KEY: ${{ secrets.TAZUNA_PLAN_KEY }}
      - uses: actions/upload-artifact@v7
        with:
          name: plan
          path: plan.json
          overwrite: true # a repeated job uploads its plan again

  apply:
    needs: plan
    if: vars.PROD_HAS_REVIEWER == 'true' # without a reviewer, this job would deploy unapproved
    runs-on: ubuntu-latest
    environment: prod
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: plan
      - *install
      - *login
      - &deploy
        run: |
          exec kubectl-tazuna apply --plan plan.json --atomic --lock-timeout 10m --yes
        env:
          TAZUNA_PLAN_KEY: ${{ secrets.TAZUNA_PLAN_KEY }}

  apply-by-hand:
    if: github.event_name == 'workflow_dispatch' && inputs.plan_run
    runs-on: ubuntu-latest
    environment: prod
    permissions:
      contents: read
      actions: read
    steps:
      - id: planned
        run: |
          # The files of another branch or of a pull request must not get the secrets of production.
          commit=$(gh api "repos/$GITHUB_REPOSITORY/actions/runs/$PLAN_RUN" \
            --jq 'select(.head_branch == "main" and (.event == "push" or .event == "workflow_dispatch")) | .head_sha')
          if [ -z "$commit" ]; then
            echo "run $PLAN_RUN is no release of main" >&2
            exit 1
          fi
          echo "commit=$commit" >>"$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}
          PLAN_RUN: ${{ inputs.plan_run }}
      - uses: actions/checkout@v7
        with:
          ref: ${{ steps.planned.outputs.commit }}
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: plan
          run-id: ${{ inputs.plan_run }}
          github-token: ${{ github.token }}
      - *install
      - *login
      - *deploy

  drift:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    environment: prod-plan
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - *install
      - *login
      - run: |
          kubectl-tazuna diff -e prod --prune --keep-images --keep-set --fail-on added,hidden-tag
