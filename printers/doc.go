// Package printers is the base of all output for users and scripts: options, colours, escaping,
// tables, rows of a diff, and the words that several views of a plan share. Each subject has a
// package below it, and package formats has the values of -o.
//
// Printers lay out facts. They don't access a cluster and make no decisions. Verdicts and text come
// from the same report.Plan, so they can't contradict each other.
//
// # On a terminal
//
// Every screen takes the names of objects from [Names], its symbols and their colours from [Mark],
// and its line breaks from [Wrap]. Messages name objects as object.Ref does, since logs and programs
// need the group. [Options.Fit] respells and wraps them for a terminal.
//
// # Packages below
//
//	text       plans in kapp's layout
//	review     plans for a terminal, as Markdown and as HTML
//	progress   a run while it writes and waits
//	record     status, history and the state commands
//	info       versions and the list of charts
//	packages   the commands for application packages
//	formats    the values of -o
//
// # Invariants
//
//   - All text for people passes [EscapeOutput] where it is written. So it has no commands of CI systems, and no
//     control characters except newline, tab and this package's colours.
//   - A layout calls [Clean] where it measures a text, or keeps it on one line. Text from a manifest always
//     follows a gutter, so it can't imitate a line of the output.
//   - Values are printed as they are in the report, which is already masked. Printers
//     never read unmasked values.
//   - Of a very long line, only the part around the change is printed. Time and memory
//     of a view grow linearly with the size of an object.
//   - Colours are a property of an Options value, not of the process.
//   - Data is written to Options.Out. The caller sends warnings and progress to stderr.
package printers
