// Package host has what a command gets from its process: streams, clock, variables, clusters and a place
// for messages. An *Error tells that process whether the command failed, was refused or was interrupted.
package host
