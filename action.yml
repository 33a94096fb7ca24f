name: swarmlab experiment
description: Tests a Docker stack against faults on simulated swarms, and fails if it is worse than its previous version.

inputs:
  stack:
    description: The stack files, one on each line. Without this and `experiment`, it is stack.yml.
    default: ""
  experiment:
    description: The experiment file that has the swarm's stacks, nodes, labels and variables.
    default: ""
  against:
    description: The git revision to compare with. By default, a branch is compared with its merge base, and the default branch with the tag `deployed` or else the commit before the push.
    default: ""
  baseline:
    description: A file that `swarmlab experiment --write-baseline` wrote, in place of a revision. A `baseline.yml` is found by itself.
    default: ""
  arguments:
    description: Further arguments of `swarmlab experiment`, one on each line, such as `--image-lock=images.lock.json`.
    default: ""
  reports:
    description: The folder for junit.xml and report.html.
    default: swarmlab-reports

runs:
  using: composite
  steps:
    - run: sh "$GITHUB_ACTION_PATH/scripts/action"
      shell: bash
      env:
        STACK: ${{ inputs.stack }}
        EXPERIMENT: ${{ inputs.experiment }}
        DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
        AGAINST: ${{ inputs.against }}
        EVENT_BASE: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha || github.event.before }}
        BASELINE: ${{ inputs.baseline }}
        ARGUMENTS: ${{ inputs.arguments }}
        REPORTS: ${{ inputs.reports }}
        RELEASE_REPOSITORY: ${{ github.action_repository }}
        RELEASE_TOKEN: ${{ github.token }}
