version: 2
updates:
  # The three modules must have the same versions of what they share, so they are updated together.
  - package-ecosystem: gomod
    directories: [/, /test/controlplane, /test/helm]
    schedule:
      interval: monthly
    groups:
      modules:
        patterns: ["*"]
    ignore:
      # A new minor version of Kubernetes needs the steps in test/controlplane/README.md.
      - dependency-name: k8s.io/*
        update-types: ["version-update:semver-minor"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
