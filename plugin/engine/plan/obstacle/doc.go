// Package obstacle decides whether a run can apply its whole plan. All commands and views only print its list.
//
//	plan, Facts ─ Find ─► plan.Obstacles ─ Extend, for each plan with more flags ─► plan.Obstacles
//
//	table.go     one row for each type: its exit code, and what it does to each kind of run and command
//	objects.go   the obstacles of objects and deletions
//	findings.go  those of the default checks and of --fail-on
//	extend.go    those that only the advised flags cause
//
// # Invariants
//
//   - The package sends no request, and changes no plan.
//   - Commands only differ by a column of the table.
//   - Messages are masked.
//   - An obstacle only names a flag that the command has, and that the user hasn't given.
package obstacle
