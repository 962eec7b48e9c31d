// Package patch computes the patch that Helm sends for one object of a client-side release. It uses the libraries
// that Helm uses, and TestHelmDiffOracle compares its results with those of the program.
package patch
