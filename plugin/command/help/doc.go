// Package help prints the help of the commands. It groups their flags, and fits the text to the terminal.
//
// A command can shorten its help to the everyday flags, and --help-all then shows the rest. The declaration of a flag
// names its group, see package flags.
package help
