// Package override parses and applies the flags that change a build without a change of its files:
// --image, --values, --var, and --set with its variants. Images follow kustomize's rules, and values Helm's.
//
// # Invariants
//
//   - A value of --set may be a secret, so no error and no String method quotes it.
//   - No function changes an object or the values that it receives.
package override
