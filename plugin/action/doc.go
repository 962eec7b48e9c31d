// Package action groups what the commands do. An action gets options, joins the layers below it, and returns facts.
// Flags and printers belong to package command.
//
// # Packages below
//
//	run        diff, apply, rollback and destroy: one run from files to record
//	inspect    status, history and drift: reads records with their live objects
//	records    finds and reads the records that a command means, and edits them without a run
//	targeting  decides which record a command means
//	input      loads and builds the files that the flags name
//	host       what an action gets from its process: streams, clock, variables and clusters
package action
