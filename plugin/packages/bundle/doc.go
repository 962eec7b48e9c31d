// Package bundle reads application packages. It parses package.yaml and the other files of a
// package, and reports mistakes in them.
//
// # Data flow
//
//	fs.FS (a directory, an unpacked image) ──Read──► Bundle + Findings
//	package.yaml ──ParseDefinition──► Definition + Findings
//	Requirements + ClusterInfo ──Unmet──► unmet requirements
//
// The package reads files only through an fs.FS. It doesn't download, unpack or run anything.
// Subpackages have the other tasks:
//
//	bundle/repository    lists the packages and versions of a registry
//	bundle/schema        validates settings and values
//	bundle/source        opens a bundle from a directory, an OCI layout or a registry
//
// Package packages/hook runs the hooks of a bundle.
//
// # Files of a bundle
//
//	package.yaml              the definition; a build adds the version
//	images_digests.json       image name → sha256:…; optional
//	openapi/settings.yaml     schema of the user's settings (old name: config-values.yaml)
//	openapi/values.yaml       schema of all values
//	templates/, charts/       a chart; Chart.yaml is optional. A package with neither
//	                          templates/ nor Chart.yaml renders nothing
//	hooks/                    programs
//	images/NAME/              sources of an image; only in a source tree
//	changelog.yaml, docs/, oss.yaml, icon   for catalogues
//
// # Invariants
//
//   - Everything that the platform would ignore is reported as a yamlio.Finding with file, line and
//     key. It is an Error if the package wouldn't work as its author intends, for example
//     because of a misspelt key or an invalid requirement. Otherwise it is a Warning.
//   - Read returns all findings of a bundle at once, sorted by file and line.
//   - A Definition without Error findings is complete. All its constraints are valid, and each
//     module is in only one bucket.
//   - File sizes are limited (maxFile), because bundles come from untrusted authors.
//   - Findings quote only keys, names and constraints of the files.
package bundle
