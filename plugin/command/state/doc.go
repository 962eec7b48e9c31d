// Package state has the commands below "state", one in each file. They show and edit the records.
//
// list, diff, drift and sync select records as the main commands do. The others name a manifest as their argument, and
// find its record with a Selection.
package state
