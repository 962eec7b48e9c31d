// Package text only groups the packages that read, compare and word texts.
//
// # Packages below
//
//	yamlio     the only parser of YAML and JSON files. dialect.go lists how kinds of files differ
//	linediff   the lines in which two texts differ
//	errorline  the line of a log that names the error
//	wording    plurals, short lists and "did you mean"
//	shell      commands that a user can paste into a shell
//	manual     the addresses of the pages that messages point to
package text
