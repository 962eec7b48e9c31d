// Package packages prints the answers of the packages controller and the results of the commands for
// package authors.
package packages
