name: nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    name: ${{ matrix.command }}
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        command:
          - make test-all
          - make test test-rest KUBERNETES=1.29
          - make test test-rest KUBERNETES=1.38
          - make vuln
          - sh test/node/kind.sh
          - make bench-all BENCHFLAGS=-requests-only
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Allow the sandbox of Chromium # Ubuntu's AppArmor denies it user namespaces
        if: startsWith(matrix.command, 'make test')
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: ${{ matrix.command }}
