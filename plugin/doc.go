// Package plugin has no code. Its folders are the layers of the program. Each one only imports those below it, which
// test/house/imports_test.go checks.
//
//	command    the command line: flags, help, and the choice of a printer
//	action     what a command does, from its options to its result
//	packages   application packages, their controller and their tools
//	engine     plans changes, applies them, waits for them, and diagnoses failures
//	source     turns files, charts and artifacts into objects
//	state      the record of a manifest in the cluster, its history and its lock
//	kube       the client of the API server, and what we know about Kubernetes and Helm
//	mask       hides secret values
//	object     objects as values: identity, fields, kinds, links, YAML
//	text       words, lines and shell commands
//
// The folder printers, beside this one, turns results into output. Only command imports it.
//
// # The way of one apply
//
//	command/write       reads the flags, and starts the run
//	  action/run          calls the next steps in order
//	    action/input        loads tazuna.yaml (source/config)
//	    action/records      finds and reads the record of each manifest (action/targeting, state)
//	    source/builder      renders the desired objects
//	    engine/plan         compares them with the last-applied and the live objects (kube/cluster)
//	printers/review     shows the plan with its secrets hidden (mask), and the user confirms it
//	  action/run          locks the records (state)
//	    engine/apply        writes the objects in order, and saves the records
//	    engine/wait         waits until each object is ready (kube/readiness)
//	    engine/diagnose     finds the cause if one isn't
//	    state/history       stores the run as a revision
//	command/write       prints the result
//
// docs/contributing/code.md follows the same way from function to function.
package plugin
