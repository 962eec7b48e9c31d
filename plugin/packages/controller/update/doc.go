// Package update decides which version an Application may get, and when. It follows the
// versionCompatibilityRules of the versions and spec.update.
//
// All functions are pure. The controller and the admission webhook pass in the versions and the time.
package update
