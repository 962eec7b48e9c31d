// Package progress prints the events of a run: as lines, as a table that is redrawn, or as JSON.
package progress
