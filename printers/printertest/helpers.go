package printertest

import "regexp"

var colorSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

// StripColor removes the colour sequences from a text.
func StripColor(s string) string { return colorSequence.ReplaceAllString(s, "") }

// BrokenWriter fails every write with Err.
type BrokenWriter struct{ Err error }

func (w BrokenWriter) Write([]byte) (int, error) { return 0, w.Err }
