// Package apierror interprets the errors with which an API server refuses a write or a dry-run.
// Many of them only differ in their text. The planner and the executor share these functions.
//
// No function masks secrets. Callers scrub every text that they show.
package apierror
