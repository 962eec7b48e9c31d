name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test-all:
    runs-on: ubuntu-latest
    timeout-minutes: 180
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
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: make test-all

  release:
    needs: test-all
    runs-on: ubuntu-latest
    timeout-minutes: 120
    permissions:
      contents: write # the release and its files
      packages: write # the image
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the changelog needs the earlier tags
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: 1.27.x
          cache: false # a release is built from the sources alone
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: make release
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Attach the krew manifest
        run: gh release upload "$GITHUB_REF_NAME" dist/krew/tazuna.yaml
        env:
          GH_TOKEN: ${{ github.token }}
