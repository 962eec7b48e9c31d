// Package check compares new objects with the schema that the API server publishes for
// their kind, before anything is written.
//
// [Fields] finds unknown fields, values of the wrong type, missing required fields and
// values outside of an enum. The validator of kube-openapi, which the API server uses for
// custom resources, judges each value. This package finds the schema of each value, and
// returns the place of each fault. For commands without a cluster, [Names] finds forbidden names, and [Types]
// compares built-in kinds with their Go types.
//
// # Invariants
//
//   - Values that the schema doesn't describe are accepted and left to the server.
//   - A fault is only certain if the server refuses the object before anything else can
//     change it. A webhook may add a missing field, and the server itself accepts many
//     built-in objects without a field that their schema requires.
//   - A fault contains no value of the object, because any value may be secret.
package check
