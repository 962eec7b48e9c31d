// Package lint finds mistakes in an application package before it is installed.
//
// # Data flow
//
//	bundle ──Inspect──► schemas, settings, values, objects, hooks ──► Package ──Check──► report.Findings
//	                              parts that can't be read, rendered or loaded ────────────┘
//
// Each rule is a function that checks a Package. To add a rule, write its function and add a
// line in rules(). Rules are grouped in files by their subject: files, workloads, names.
// A Config from .pkglint.yaml lowers the rules that have a setting. CheckBuilt finds the parts that
// a source tree lacks for publishing.
//
// What always holds:
//
//   - Check is pure. Inspect renders the templates. It also runs each hook of the package to
//     read its configuration.
//   - All findings are returned at once. If a part can't be loaded, that is a finding. The part
//     is then missing in Package, so that no rule checks it.
//   - A finding is an Error if a cluster or the platform would reject the package, or if the
//     package could never become ready. Otherwise it is a Warning.
//   - Findings about objects name the template, but not the line, because the template engine
//     doesn't report it.
//   - Findings contain names, kinds and annotations, but no values of Secrets. They don't
//     contain settings that the schemas mark as secret either.
package lint
