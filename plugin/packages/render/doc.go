// Package render renders the templates of an application package with settings and values.
//
// # Data flow
//
//	bundle.Bundle ──chart of its files, with a generated Chart.yaml──► chart.Chart
//	                                                              │ .Values, .Application, .Platform
//	                                                              ▼
//	                              Result ◄── labels, endpoints ── objects and hooks
//
// Prepare and Prepared.Render need no cluster. They load the schemas, create example settings if
// settings are missing, compute the values and render the templates.
//
// # Data for templates
//
//	.Values                                  the values, not nested below a name
//	.Application.Instance.Name, .Namespace
//	.Application.Package.Name, .Version
//	.Application.Package.Images              name → REPOSITORY/PACKAGE@DIGEST
//	.Application.Package.Registry            repository, dockercfg, scheme, ca
//	.Application.Settings                    the effective settings
//	.Platform                                see DefaultPlatform
//	.Release.Name                            NAMESPACE.INSTANCE
//	.Capabilities, .Chart, .Files, .Template as in Helm
//
// Templates have Nelm's debug functions; see Request.Debug.
//
// Numbers are float64 if that doesn't change them, as on the platform and in Helm.
//
// # What always holds
//
//   - The same Request produces the same bytes, unless a template uses the time or random
//     values. Several goroutines may render a Template. Rendering leaves no goroutines or open
//     files behind.
//   - Every object has the labels of Labels, including hooks. Pod templates don't get these
//     labels.
//   - Rendering doesn't install the crds/ of a package and doesn't read its hooks/.
//   - A Result has no duplicate objects. Equal copies count once.
//   - Errors don't contain secret settings and values, or credentials of the registry.
//   - Only Request.Lookup accesses a cluster.
//   - Templates can only create and read objects in the namespace of the instance. Package
//     hook/confine checks every object, including hooks, and every lookup.
package render
