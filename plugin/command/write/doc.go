// Package write has the flags and the dialogue of all commands that write to a cluster.
//
//	flags ─ Options.Complete, Validate ─► run.Options                      flags.go, options.go
//	Options.Start: plan ─► show it ─► ask ─► execute ─► print the result   start.go, display.go, question.go, result.go
//
// Nothing is written without a confirmation or --yes.
package write
