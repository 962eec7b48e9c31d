// Package helm has Helm's conventions, for charts of manifests and for packages: the annotations of
// a release's objects, hooks and their order, and the content of a release's Secret.
//
// The package has no access to a cluster. Package storage below reads the releases that Helm has
// installed.
package helm
