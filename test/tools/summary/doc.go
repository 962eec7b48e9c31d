// Command summary makes the output of `go test -json` readable.
//
//	go test -json ./... | tee -a events | summary    a line for each package, and the output of failed tests
//	summary -total <events                           the ten slowest tests, the failed and the skipped ones, and the counts
//
// The events may come from several runs. A test that one run skips and another passes counts as
// passed. The exit code is 1 if a test or a build has failed, if a package has no result, or if there
// is no test.
package main
