// Package house checks the rules of the repository: which package may import which
// (imports_test.go), and the size of files and functions. It also checks that links
// in the documents work, that their commands exist in the reference, and that the manual lists
// our annotations and labels. portable_test.go keeps forms out of shell code that only GNU
// programs or a new bash accept.
package house
