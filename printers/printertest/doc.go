// Package printertest has the golden files and sample plans for the tests of the printers.
package printertest
