// Package edits notices when an author saves a file of a package, and copies each saved state.
package edits
