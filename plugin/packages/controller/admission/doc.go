// Package admission decides whether the API server may store a new or changed Application.
//
// Flow:
//
//	AdmissionReview ─Handler─► Request ─Judge──► Response ─► AdmissionReview
//	                                     │
//	                                   Reader: packages, versions, requirements, the
//	                                          loaded package
//
//	Policies, Webhook: objects that make the API server call the webhook, or check
//	                   requests itself
//
// # Checks, in this order
//
//  1. The name has at most 24 characters. The CRD has the same rule.
//  2. The ApplicationPackage and the ApplicationPackageVersion exist, and the metadata
//     of the version is loaded.
//  3. The settings match the published schema and its rules, and don't change immutable
//     fields.
//  4. The settings of all Applications in the namespace stay within their common limit.
//  5. If the desired version is running, the loaded package checks the settings
//     too. It has rules that compare old and new settings, and its own programs. Their
//     remarks become warnings.
//  6. The cluster meets the requirements of the version.
//
// A refusal names the requirement or field, the expected value and the actual one.
//
// # Invariants
//
//   - Deletions, changes of only metadata or status, and changes of an Application that is
//     being deleted are always allowed. Otherwise finalizers couldn't be removed.
//   - Requirements are checked only for a new version. If a requirement is no longer met,
//     users can still change settings or switch to maintenance.
//   - If a fact can't be determined, for example because the API server doesn't answer, the
//     request is refused with an error. If the package isn't loaded, only the live check is
//     skipped.
//   - Messages never contain values of settings.
//   - Judge depends only on its arguments and writes nothing.
package admission
