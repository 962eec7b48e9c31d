package printertest

import "regexp"

var colorSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

func StripColor(s string) string { return colorSequence.ReplaceAllString(s, "") }

type BrokenWriter struct{ Err error }

func (w BrokenWriter) Write([]byte) (int, error) { return 0, w.Err }
