// Package host has what a command gets from its process: streams, clock, variables, clusters and a place
// for messages. An *Error tells that process whether the command failed, was refused or was interrupted.
//
// # Packages below
//
//	trace   the durations of the parts of a run, for an OpenTelemetry collector
package host
