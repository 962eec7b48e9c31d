// Package object contains all operations on a single Kubernetes object that need no
// cluster: reading, identifying, comparing, hashing and writing.
//
// # Responsibility
//
// All other packages pass objects as [Object], which is a JSON value (map[string]any)
// and the position where it was written. Only this package decides
//
//   - how a YAML or JSON file is read ([Load], which is strict and returns all findings
//     at once);
//   - when two references identify the same object ([Ref]: group, kind, namespace and
//     name, without the version);
//   - when two values are equal ([Equal], [EqualQuantity], [Normalise]);
//   - how content is hashed ([Hash]);
//   - how an object is printed ([EncodeYAML]).
//
// # Flow
//
//	file → Load → Object ──→ mask.Hasher ──→ state record
//	                    ├──→ StripServerFields, FoldStringData, DropNulls ──→ sent
//	server → DecodeJSON ┼──→ Normalise, Equal ──→ verdicts
//	                    └──→ mask.Masker → EncodeYAML ──→ terminal
//
// # Invariants
//
//   - Numbers are int64 if they fit. Otherwise they are json.Number with the original
//     text. This package never puts a float64 into a Body, so 2^53+1 stays exact.
//   - No function changes its arguments. A result only shares data with an argument if
//     the function's comment documents it.
//   - Errors name file, document, line and key, but never a value.
//   - The package uses neither the network nor the disk. Load reads from the given
//     reader.
package object
