// Package linediff finds the lines in which two texts differ. Time and memory grow about linearly
// with the number of lines.
package linediff
