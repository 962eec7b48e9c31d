// Package diagnose groups the packages that find out what is wrong with live objects. They write nothing. A failed
// run, status and the commands for applications share them, so that they name the same cause.
//
// # Packages below
//
//	inventory   the live objects of a record, and the objects that it could adopt
//	cause       why an object isn't ready: its events, its worst Pod, the log, and the next step
//	difference  what differs from when a workload was ready, and the step that repairs it
//	owned       the trouble among the objects that an object owns
//	warnings    the trouble of ready objects
//	logs        selects and follows the logs of the Pods that recorded objects own
//	facts       the status and the drift of objects as plain data, for the printers
package diagnose
