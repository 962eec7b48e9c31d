// Package report defines the results of the packages commands as plain data. Text output and -o
// json use the same data.
//
// Lint, trial, inspect and the controller's debug server create the results. Package
// command/packages prints them.
//
// Invariants:
//
//   - A result is masked when it is created, so printers don't have to hide anything.
//   - Lists are in display order, and never null.
//   - Field names are those of the JSON. They stay stable (APIVersion).
package report
