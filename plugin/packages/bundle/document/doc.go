// Package document parses JSON and YAML that programs and package authors write: a single
// document, or a stream of documents.
//
// Stream, JSONStream and One convert bytes to values. A Reader then converts values to typed
// data, and collects all mistakes.
//
// Invariants:
//
//   - Parsing is strict. A duplicate key, invalid UTF-8 or text after the end of a document is
//     a *SyntaxError. It has the line and the column if they are known.
//   - Values consist of map[string]any, []any, string, bool, nil and numbers. A number is an
//     int64 if it fits, and otherwise a json.Number with the original text. YAML numbers beyond
//     int64 are converted through float64, as in kubectl.
//   - Errors quote keys and positions, but no values.
package document
