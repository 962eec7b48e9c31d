# `make help` lists the targets. They need Go, git and a POSIX shell, but no root, package manager
# or container runtime.

# The same flags everywhere, so that every package is compiled once. The flags turn off debug
# information, which the linker drops anyway. They also turn off inlining in some libraries of
# Kubernetes, which makes the build faster and the program smaller.
export CGO_ENABLED := 0
export GOFLAGS := $(shell cat test/tools/goflags)
export GOWORK := off

VERSION ?= $(shell git describe --tags --match 'v*' --dirty 2>/dev/null || echo dev$$(git describe --always --dirty --exclude '*' 2>/dev/null | sed 's/^/-/'))
LDFLAGS := -s -w -X main.version=$(VERSION)

GOLANGCI_LINT := github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
# Not every module proxy serves the dependencies of v2.20.7. Run `make release-check` after a change.
GORELEASER := github.com/goreleaser/goreleaser/v2@v2.20.6
CYCLONEDX := github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0
KREW := sigs.k8s.io/krew/cmd/krew@v0.4.4
VALIDATE_KREW := sigs.k8s.io/krew/cmd/validate-krew-manifest@v0.4.4
GOVULNCHECK := golang.org/x/vuln/cmd/govulncheck@v1.11.0
DEADCODE := golang.org/x/tools/cmd/deadcode@v0.54.0
# The gofumpt of the golangci-lint above, so that the two agree.
GOFUMPT := mvdan.cc/gofumpt@v0.12.0

# These linters look at one package only. The others would first analyse every import of
# test/controlplane.
LIGHT_LINTERS := errcheck,forcetypeassert,gochecknoinits,ineffassign,intrange,misspell,nolintlint,reassign,revive,testifylint,unconvert,wastedassign
# The packages of test/controlplane that import neither etcd nor the servers of Kubernetes.
LAUNCHER_PACKAGES := . $$(ls -d ./internal/* | grep -v /linked)
# GOGC trades memory for time, also in the compilers that the linter starts.
LINT := GOGC=300 "$(CURDIR)/bin/tools/golangci-lint" run --config "$(CURDIR)/.golangci.yml"

# The version of Kubernetes for demo, test, test-rest, test-promises, test-stress, test-race, test-script, cover and bench: 1.29, 1.34, 1.38 or any.
export KUBERNETES ?= any

# The stages of `make test-all`, in their order. test/tools/test.sh describes them.
STAGES := main rest stress race long oldest newest controlplane demos windows

# Where `make cluster` keeps its control plane.
CLUSTER ?= .cluster
FUZZTIME ?= 20s
BENCH ?= 1000
BENCHFLAGS ?=
DURATION ?= 30m

.DEFAULT_GOAL := help

.PHONY: help
help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-20s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

.PHONY: build
build: ## Build bin/kubectl-tazuna
	@LDFLAGS='$(LDFLAGS)' sh test/tools/build.sh bin/kubectl-tazuna ./cmd/kubectl-tazuna

.PHONY: archive
archive: build ## Pack this machine's program into bin/krew, for kubectl krew install
	@sh test/tools/archive.sh

.PHONY: build-all
build-all: ## Cross-compile every released platform into dist/
	@LDFLAGS='$(LDFLAGS)' sh test/tools/build-all.sh dist

.PHONY: build-controlplane
build-controlplane: ## Build bin/controlplane and bin/kubectl (once: all of Kubernetes)
	@sh test/controlplane/build.sh bin

.PHONY: build-helm
build-helm: ## Build bin/helm for the tests (once)
	@sh test/helm/build.sh bin

.PHONY: cluster
cluster: build-controlplane ## Start a real control plane in the background
	@kubeconfig=$$(bin/controlplane start --dir $(CLUSTER) --timeout 5m | tail -n 1) && \
	echo "A control plane runs in $(CLUSTER). To use it:" && \
	echo "  export KUBECONFIG=$$kubeconfig PATH=\"$(CURDIR)/bin:\$$PATH\""

.PHONY: cluster-stop
cluster-stop: ## Stop that control plane and remove its data
	@[ ! -d $(CLUSTER) ] || { bin/controlplane stop --dir $(CLUSTER) && rm -rf $(CLUSTER); }

.PHONY: demo
demo: ## Show diff, state and packages on a real control plane (KEEP=1 leaves it running)
	@LDFLAGS='$(LDFLAGS)' sh demo/build.sh bin/demo $(KUBERNETES)
	@sh demo/demo.sh bin/demo

.PHONY: check
check: ## Before a commit: lint the changed packages, and run the unit tests
	@sh test/tools/install.sh bin/tools $(GOLANGCI_LINT)
	@changed=$$({ git diff --name-only --diff-filter=d HEAD; git ls-files --others --exclude-standard; } | \
		grep -v -e '^test/controlplane/' -e '^test/helm/' -e /testdata/ | sed -n 's|^\(.*\)/[^/]*\.go$$|./\1|p' | sort -u); \
	[ -z "$$changed" ] || $(LINT) $$changed
	@$(MAKE) --no-print-directory test-unit

.PHONY: test
test: build ## Run all unit and integration tests, and the main scripts
	@sh test/tools/test.sh main

.PHONY: test-all
test-all: build lint-servers vet-platforms ## Run every test once, and the main scripts also on the oldest and the newest Kubernetes (SKIP='main rest' leaves out stages)
	$(if $(filter-out $(STAGES),$(SKIP)),$(error SKIP takes these stages: $(STAGES)))
	@sh test/tools/test.sh $(filter-out $(SKIP),$(STAGES))

.PHONY: test-rest
test-rest: build ## Run the other scripts and the documents
	@sh test/tools/test.sh rest

.PHONY: test-stress
test-stress: build ## Run the short chaos tests and the tests of growth
	@sh test/tools/test.sh stress

.PHONY: test-promises
test-promises: build ## Run a short, seeded form of the long tests of masking, deletions and rollbacks
	@sh test/tools/test.sh promises

.PHONY: test-node
test-node: build build-helm ## Run real containers in the test cluster of KUBECONFIG, see test/node/doc.go
	PATH="$(CURDIR)/bin:$$PATH" TAZUNA_TEST_NODE=1 go test -vet=off -count 1 -v -parallel 12 -timeout 30m ./test/node

.PHONY: test-argo
test-argo: build build-controlplane ## Leave and deploy Applications of the real Argo CD, see test/argo/run.sh
	PATH="$(CURDIR)/bin:$$PATH" sh test/argo/run.sh

.PHONY: test-script
test-script: build ## Run one script of test/e2e (SCRIPT=drift), or a folder of them (SCRIPT=rollbacks)
	@SCRIPT='$(SCRIPT)' sh test/tools/test.sh script

.PHONY: capture-format
capture-format: build ## Save what the program of a release stores, for TestStoredFormats (PROGRAM=/tmp/tazuna-COMMIT)
	@PROGRAM='$(PROGRAM)' sh test/tools/test.sh capture

.PHONY: test-unit
test-unit: ## Run the tests that need no control plane
	go test -short -vet=off ./plugin/... ./printers/...

.PHONY: test-race
test-race: build ## Run the tests of concurrent packages with the race detector (or of PACKAGES=...)
	@PACKAGES='$(PACKAGES)' sh test/tools/test.sh race

.PHONY: cover
cover: ## Measure the coverage of unit tests and scripts together (KUBERNETES=1.38: all scripts)
	@LDFLAGS='$(LDFLAGS)' sh test/tools/test.sh cover

.PHONY: lint
lint: ## Run golangci-lint, gofumpt, go vet, deadcode and actionlint as CI does
	@sh test/tools/install.sh bin/tools $(GOLANGCI_LINT)
	@sh test/tools/install.sh bin/tools $(DEADCODE)
	@sh test/tools/actionlint.sh
	sh test/tools/deadcode.sh bin/tools/deadcode
	$(LINT) ./...
	cd test/controlplane && $(LINT) --enable-only=govet,$(LIGHT_LINTERS) $(LAUNCHER_PACKAGES)

.PHONY: lint-servers
lint-servers: ## Lint the packages of test/controlplane that import etcd or all of Kubernetes
	@sh test/tools/install.sh bin/tools $(GOLANGCI_LINT)
	cd test/controlplane && $(LINT) --enable-only=$(LIGHT_LINTERS) ./cmd/... ./internal/linked ./internal/linkedetcd

.PHONY: vet-platforms
vet-platforms: ## Run go vet for Windows and macOS, also on the tests
	GOOS=windows go vet ./...
	GOOS=darwin go vet ./...
	cd test/controlplane && GOOS=darwin go vet $(LAUNCHER_PACKAGES) ./cmd/launcher

.PHONY: fmt
fmt: ## Format all Go code
	@sh test/tools/install.sh bin/tools $(GOFUMPT)
	bin/tools/gofumpt -l -w cmd plugin printers test

.PHONY: docs
docs: ## Write docs/commands from the commands
	go run ./test/tools/gendocs docs/commands

.PHONY: release
release: ## Publish the release of the current tag; needs GITHUB_TOKEN and a login at the registry
	@for tool in $(GORELEASER) $(CYCLONEDX); do sh test/tools/install.sh bin/tools $$tool || exit 1; done
	GOFLAGS= PATH="$(CURDIR)/bin/tools:$$PATH" goreleaser release --clean --timeout 90m

.PHONY: release-check
release-check: ## Build a release and its image twice, compare, install with krew
	@for tool in $(GORELEASER) $(CYCLONEDX) $(KREW) $(VALIDATE_KREW); do \
		sh test/tools/install.sh bin/tools $$tool || exit 1; \
	done
	@sh test/tools/release-check.sh bin/tools
	@$(MAKE) --no-print-directory image-check

.PHONY: image-check
image-check: ## Build the image twice, compare, check its contents
	@sh test/tools/install.sh bin/tools $(GORELEASER)
	go run ./test/tools/image -goreleaser bin/tools/goreleaser

.PHONY: vuln
vuln: ## Look for known vulnerabilities; fails if their database can't be read
	@sh test/tools/install.sh bin/tools $(GOVULNCHECK)
	@sh test/tools/vuln.sh bin/tools/govulncheck

.PHONY: picture
picture: build build-controlplane ## Draw every screen at 80 and 120 columns into bin/screens, and update docs/images
	@sh demo/picture.sh

.PHONY: chaos
chaos: build build-controlplane ## Kill runs at every request, then random faults for DURATION (30m)
	TAZUNA_TEST_BIN=$(CURDIR)/bin TAZUNA_TEST_KUBECONFIG=own TAZUNA_TEST_CHAOS=$(DURATION) TAZUNA_TEST_STEPS=2000 \
		go test -ldflags '-s -w' -count 1 -v -timeout 0 ./test/chaos

.PHONY: bench
bench: build ## Measure requests, time, memory and growth against kubectl and helm
	@sh test/bench/run.sh -most $(BENCH) $(BENCHFLAGS)

.PHONY: bench-all
bench-all: build ## Measure everything, also the slow commands of kubectl and helm, and the controller (BENCH=most objects)
	@sh test/bench/run.sh -suite all -most $(BENCH) $(BENCHFLAGS)

.PHONY: bench-requests
bench-requests: build ## Check only the budgets for requests
	@sh test/bench/run.sh -suite requests -requests-only $(BENCHFLAGS)

.PHONY: bench-go
bench-go: ## Run the Go benchmarks of the packages
	go test -run '^$$' -bench . -benchmem ./plugin/... ./printers/...

.PHONY: fuzz
fuzz: ## Fuzz every fuzz target for FUZZTIME (20s)
	@sh test/tools/fuzz.sh $(FUZZTIME)

.PHONY: clean
clean: cluster-stop ## Remove bin and dist; caches in the home directory stay
	rm -rf bin dist
