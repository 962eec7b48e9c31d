# Save as .gitlab-ci.yml.
#
# Add two protected variables to the project: KUBECONFIG of the type File, and TAZUNA_PLAN_KEY.
# The merge request links to the diff. A maintainer starts apply after reading the log of plan.
# The kubeconfig needs the contexts of staging and prod. The job drift needs a pipeline schedule.
# EXTRA_FLAGS is a pipeline variable, and new projects on GitLab.com often forbid those. An owner allows them under
# Settings, CI/CD, Variables, "Minimum role to use pipeline variables". Choose Maintainer.
# By default, GitLab starts waiting jobs in any order. Set the process mode of the resource group staging
# to oldest_first. Only its API can do that:
#   glab api --method PUT projects/:id/resource_groups/staging -f process_mode=oldest_first
#
# The plugin has no release yet. Run `make archive` in its clone, on Linux with x86-64. Upload bin/krew/tazuna.tar.gz
# to a server that your jobs can reach. Set ARCHIVE to its URL, and ARCHIVE_SHA256 to its SHA-256 checksum.
stages: [plan, apply]

variables:
  ARCHIVE: FILL-IN
  ARCHIVE_SHA256: FILL-IN
  EXTRA_FLAGS:
    value: ""
    description: Flags for a refused release, such as --fail-on=-drift --remove-added
  GIT_DEPTH: "0" # the diff and the check older-commit need the history
  IMAGE: registry.example.com/shop/web

default:
  image: alpine:3
  before_script:
    - apk add --no-cache curl git
    - curl -fsSL -o /tmp/tazuna.tgz "$ARCHIVE"
    - echo "$ARCHIVE_SHA256  /tmp/tazuna.tgz" | sha256sum -c -
    - tar -xzf /tmp/tazuna.tgz -C /usr/local/bin kubectl-tazuna

diff:
  stage: plan
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    # A merged results pipeline has merged the branch into the newest target. Other pipelines lack the first variable.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - kubectl-tazuna diff -e prod --against-ref "$base" --exit-code=false -o html >diff.html
  artifacts:
    expose_as: diff
    paths: [diff.html]

plan:
  stage: plan
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE != "schedule"
  environment: staging # GitLab can then refuse an outdated deployment
  resource_group: staging # no other pipeline changes staging between the two commands
  script:
    - |
      # Only these flags are allowed. For example, --context would bypass the approver, and --show-secrets would leak.
      allowed='--fail-on=-[a-z-]+(,-[a-z-]+)*|--recreate|--force-conflicts|--remove-added|--prune-protected'
      for flag in $EXTRA_FLAGS; do
        if ! printf '%s\n' "$flag" | grep -Eqx -e "$allowed"; then
          echo "EXTRA_FLAGS only takes --fail-on=-TYPE, --recreate, --force-conflicts, --remove-added and --prune-protected" >&2
          exit 1
        fi
      done
    - kubectl-tazuna apply -e staging --prune --image "$IMAGE:$CI_COMMIT_SHA" --atomic --lock-timeout 10m --yes $EXTRA_FLAGS
    - 'echo "Extra flags: ${EXTRA_FLAGS:-none}"'
    - kubectl-tazuna plan -e prod --prune --images-from staging --exit-code=false --save plan.json --color=always $EXTRA_FLAGS
  artifacts:
    paths: [plan.json]

apply:
  stage: apply
  needs: [plan]
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $CI_PIPELINE_SOURCE != "schedule"
      when: manual
  environment: prod
  resource_group: prod
  script:
    - kubectl-tazuna apply --plan plan.json --atomic --lock-timeout 10m --yes

drift:
  stage: plan
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - kubectl-tazuna diff -e prod --prune --keep-images --keep-set --fail-on added,hidden-tag
