// Package yamlio reads YAML documents strictly.
//
// A [Reader] converts YAML nodes to values. An unknown field, a duplicate key or a value of the
// wrong type is a [Finding] with file and line. After a finding, the read functions return the zero
// value, so one pass finds every mistake. [Reader.Err] returns all of them as one [Error]. Messages
// quote keys and unknown words.
package yamlio
