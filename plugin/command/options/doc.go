// Package options has the flags and arguments that several commands share. They name the files, the records and the
// objects of a command, and say what its plan may change.
//
// A function here adds flags or checks arguments, and never replaces RunE. A command calls further steps itself.
package options
