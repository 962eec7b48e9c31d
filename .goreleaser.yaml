# Releases: .github/workflows/release.yml runs `make release` for each tag.
# `make release-check` runs every step except publishing.
#
# Archives, their lists of contents and the checksums are the same bytes whenever and
# wherever they are made of a commit: no time but the commit's is in them.
version: 2
project_name: kubectl-tazuna

before:
  hooks:
    - go mod verify

builds:
  - id: kubectl-tazuna
    main: ./cmd/kubectl-tazuna
    binary: kubectl-tazuna
    env:
      - CGO_ENABLED=0
    flags:
      - -trimpath
      - -buildvcs=false
      - -gcflags=all=-dwarf=false
      - -gcflags=k8s.io/api/...=-dwarf=false -l
      - -gcflags=k8s.io/client-go/...=-dwarf=false -l
      - -gcflags=sigs.k8s.io/controller-runtime/...=-dwarf=false -l
    ldflags:
      - -s -w -X main.version=v{{ .Version }}
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - name_template: "{{ .ProjectName }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    builds_info: {owner: root, group: root, mode: 0755, mtime: "{{ .CommitDate }}"}
    files:
      - src: LICENSE
        info: {owner: root, group: root, mode: 0644, mtime: "{{ .CommitDate }}"}
      - src: README.md
        info: {owner: root, group: root, mode: 0644, mtime: "{{ .CommitDate }}"}

# What is linked into each program, with versions and hashes.
sboms:
  - artifacts: binary
    cmd: cyclonedx-gomod
    documents: ["{{ .ProjectName }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
    args: [bin, -json, -noserial, -notimestamp, -std, -version, "v{{ .Version }}", -output, $document, $artifact]

checksum:
  name_template: checksums.txt

# The image in which the plugin runs in a cluster. `make image-check` makes it.
kos:
  - build: kubectl-tazuna
    repositories: [ghcr.io/kubectl-tazuna/kubectl-tazuna] # KO_DOCKER_REPO names another
    # Certificates, a user, no shell.
    base_image: gcr.io/distroless/static-debian12:nonroot
    # A number: a Pod with runAsNonRoot takes no name.
    user: "65532:65532"
    platforms: [linux/amd64, linux/arm64]
    tags: ["v{{ .Version }}"]
    labels:
      org.opencontainers.image.title: kubectl-tazuna
      org.opencontainers.image.description: Three-way diff, apply and track sets of manifests
      org.opencontainers.image.source: https://github.com/kubectl-tazuna/kubectl-tazuna
      org.opencontainers.image.licenses: Apache-2.0
      org.opencontainers.image.version: "v{{ .Version }}"
      org.opencontainers.image.revision: "{{ .FullCommit }}"
    bare: true
    sbom: spdx
    creation_time: "{{ .CommitTimestamp }}"
    ko_data_creation_time: "{{ .CommitTimestamp }}"

# The manifest of a release, for a pull request to krew-index; krew-manifest.yaml has
# the same words.
krews:
  - name: tazuna
    homepage: https://github.com/kubectl-tazuna/kubectl-tazuna
    short_description: Three-way diff, apply and track sets of manifests
    description: |
      Shows your changes and the drift in a cluster, with the author of each
      drifted field. Applies exactly that diff. Records the applied objects in
      the cluster, so that it can prune them later. Secret values are masked.
      Also writes, runs and debugs Deckhouse application packages.
    repository:
      owner: kubectl-tazuna
      name: krew-index
    skip_upload: true

release:
  prerelease: auto # a tag such as v1.0.0-rc.1 must not become the latest release
  github:
    owner: kubectl-tazuna
    name: kubectl-tazuna

snapshot:
  version_template: "{{ incpatch .Version }}-snapshot"

changelog:
  use: git
