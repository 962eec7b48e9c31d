// Package control has the endpoint and the client that connect the subcommands to a running control
// plane.
//
// Flow: Listen serves JSON over HTTP on a loopback port; Client calls it.
//
// Invariant: every call carries the token of the home, since other users of the machine can reach
// the port and a rule may kill a process.
package control
