// Package helm pins the helm command that the tests in test/e2e use to create real releases.
// build.sh builds it.
package helm
