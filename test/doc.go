// Package test only groups the tests that span packages, and their tools.
//
//	e2e            scripts that read like a terminal log, the commands of the manual, and the oracles
//	chaos          runs killed at every request, failed reads and storms of faults: make chaos
//	argo           the real Argo CD: make test-argo
//	node           real containers on a real kubelet: make test-node
//	growth         inputs of any size, and tests of their allocations
//	bench          the benchmark: make bench
//	house          the rules of the tree: imports, sizes, links, portable shell code
//	fixture        what the tests of several packages share, such as the restoring of data that earlier releases stored
//	controlplane   a real Kubernetes in one process. It is a Go module of its own, with a README
//	helm           the helm command in the version of the plugin's library, also a Go module
//	tools          the scripts and programs behind make. test.sh has the stages of the tests
//
// tools/neighbours.sh installs actionlint, sops, helmfile, kustomize, oras and a ready-made helm with
// micromamba. Without them, their scripts are skipped.
package test
