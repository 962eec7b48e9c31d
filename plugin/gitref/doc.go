// Package gitref copies the files of a git revision into a temporary directory. It runs the program
// git.
//
// # Invariants
//
//   - It changes neither the work tree nor the index, and it runs no hook.
//   - It fetches no revision.
//   - The copy has the content of a checkout, including the submodules that are checked out.
package gitref
