// Package hooklog reads the output of hooks, and masks nothing.
//
// ParsePanic finds a panic that module-sdk has logged. Format turns JSON log lines into text.
// FindCause finds the message, the file and the line of a failure in the output of Go, Python and shells.
package hooklog
