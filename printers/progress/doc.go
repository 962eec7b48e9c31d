// Package progress prints the events of a run: as lines, as a table with a line for each object, or as JSON.
package progress
