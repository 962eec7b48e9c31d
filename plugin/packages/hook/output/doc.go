// Package output parses the output of hooks: changes of values, operations on objects, metrics,
// and verdicts on settings.
//
// Each parser converts the bytes of a file to typed values and reports every mistake with its
// position. Pure functions then compute the effect of the values: ValuesPatch.Apply on values,
// and Operation.Effect on one object.
//
// Invariants:
//
//   - If a file has a mistake, the parser returns no values of that file. The *yamlio.Error
//     lists every mistake.
//   - The package never accesses a cluster. Functions don't change their arguments.
//   - Errors name the operation, the object and the path, but never a value, because hooks may
//     write Secrets.
package output
