// Package environments implements --environments. It selects environments of the tazuna.yaml, runs a command in each,
// and joins their results and exit codes.
package environments
