// Package object contains all operations on a single Kubernetes object that need no
// cluster: identifying, comparing, hashing and copying.
//
// # Responsibility
//
// All other packages pass objects as [Object], which is a JSON value (map[string]any)
// and the position where it was written. Only this package decides
//
//   - when two references identify the same object ([Ref]: group, kind, namespace and
//     name, without the version);
//   - when two values are equal ([Equal], [EqualQuantity], [Normalise]);
//   - how content is hashed ([Hash]).
//
// # Flow
//
//	yamlio.Load → Object ──→ mask.Hasher ──→ state record
//	                    ├──→ StripServerFields, FoldStringData, DropNulls ──→ sent
//	server → DecodeJSON ┼──→ Normalise, Equal ──→ verdicts
//	                    └──→ mask.Masker → yamlio.Encode ──→ terminal
//
// # Packages below
//
//	fields      reads, sets, removes and patches single fields
//	kinds       facts about kinds: their names, the built-in groups, the table of workloads
//	links       the table of links: which object points to which
//	openapi     the schemas of kinds, without a client
//	placement   which nodes a Pod may run on
//	yamlio      the only parser of YAML and JSON files. dialect.go lists how kinds of files differ
//
// # Invariants
//
//   - Numbers are int64 if they fit. Otherwise they are json.Number with the original
//     text. This package never puts a float64 into a Body, so 2^53+1 stays exact.
//   - No function changes its arguments. A result only shares data with an argument if
//     the function's comment documents it.
//   - Errors never quote a value.
//   - The package uses neither the network nor the disk.
package object
