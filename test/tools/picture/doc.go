// Command picture runs a command on a pseudo terminal, and draws what the terminal shows at its end:
//
//	picture -columns 80 -out status -- kubectl tazuna status
//
// It writes status.svg and status.txt. With -during, it also draws the first screen that matches a
// pattern, as status-during.svg. It exits with 3 if a line without a URL is wider than the terminal,
// and with 1 if the command has another exit code than -code.
//
// run.go starts the command, terminal.go plays its output, and svg.go draws the result. The terminal
// only supports the sequences that this plugin prints. Any other sequence is an error, so a picture
// always shows the same as a real terminal.
package main
