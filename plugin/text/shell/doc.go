// Package shell writes commands that a user can paste into a shell.
//
// A [Builder] is the only way to spell a command of this program, kubectl, helm or flux. It adds the flags that
// select the cluster of the run. A message puts the command in quotes, or after a colon at the end of a line.
// [FindCommands] relies on that, so that the command is neither wrapped nor masked by a guess.
package shell
