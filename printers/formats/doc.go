// Package formats has the table of output formats, which are the values of -o. A line in table.go makes
// a format available to every command whose result it accepts.
//
// JSON, YAML and the templates keep the order of items, sort keys and keep numbers exact.
package formats
