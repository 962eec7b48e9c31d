// Package object contains all operations on a single Kubernetes object that need no
// cluster: reading, identifying, comparing, hashing, masking and writing.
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
//   - how content is hashed ([Hasher]);
//   - which values are secret ([Masker]), also in messages of programs ([Masker.Scrub])
//     and API servers ([Masker.ScrubAnswer]);
//   - how an object is printed ([EncodeYAML]).
//
// # Flow
//
//	file → Load → Object ──→ Hasher.Content ──→ state record
//	                    ├──→ StripServerFields, FoldStringData, DropNulls ──→ sent
//	server → DecodeJSON ┼──→ Normalise, Equal ──→ verdicts
//	                    └──→ Masker.Pair → EncodeYAML ──→ terminal
//
// # Invariants
//
//   - Numbers are int64 if they fit. Otherwise they are json.Number with the original
//     text. This package never puts a float64 into a Body, so 2^53+1 stays exact.
//   - No function changes its arguments. A result only shares data with an argument if
//     the function's comment documents it.
//   - If a value can't be parsed, it is masked completely. Only one walk applies the
//     mask rules ([Masker] rules). Marks, keyed hashes and scrubbed error texts all use
//     it.
//   - Scrubbing hides complete secrets, or values that the form of a message reveals as
//     quotes. It never reacts to a part of a secret, because an attacker could then
//     guess the secret piece by piece.
//   - Errors name file, document, line and key, but never a value.
//   - The package uses neither the network nor the disk. Load reads from the given
//     reader.
package object
