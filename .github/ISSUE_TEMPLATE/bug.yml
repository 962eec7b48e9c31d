name: Bug report
description: A command fails or gives a wrong result
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Don't paste secrets, kubeconfigs or output of `--show-secrets`.
        If the plugin has printed a secret, report that privately, as SECURITY.md describes.
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: The output of `kubectl tazuna version`
      render: text
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps
      description: The commands, their output and exit code, and the smallest files that show the fault
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: Expected result
    validations:
      required: true
  - type: textarea
    id: cluster
    attributes:
      label: Cluster
      description: The distribution, a proxy in front of it, and other tools or controllers that manage the same objects
