// Package shell writes commands that a user can paste into a shell.
package shell
