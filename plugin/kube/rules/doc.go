// Package rules reads and applies the user's rules: kapp's Config, and the annotations of objects
// with the same purpose.
//
// # Flow
//
//	documents, ConfigMaps, rules of tazuna.yaml ─► Parse, Take, Extract ─► Config ─► effect of each rule
//
// Each kind of rule has one file with its fields, its reading, its writing and its effect. To add a
// key to a rule, change that file. The kinds of rules are listed in reader.sections and
// Config.Encode.
//
// # Packages below
//
//	expression   CEL expressions about one object
//	failon       the values of --fail-on, and of failOn in tazuna.yaml
//
// # Invariants
//
//   - Rules depend only on objects and schemas, never on a plan or a cluster.
//   - An unknown key or value is an error with file and line.
//   - A rule without an effect is reported, see Config.Notes and Warnings.
//   - Labels of Pods and selectors are never changed.
package rules
