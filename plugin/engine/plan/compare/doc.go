// Package compare finds the fields in which an object differs.
//
// [Bodies] walks through the desired, last-applied and live object at the same time. It returns a
// [Finding] for each path at which they differ, with the three values. The server's schema defines
// how lists and maps are merged. [Ownership] reads managedFields and returns the owners of a path.
// [Normalize] prepares a body for the comparison. [Sides] selects the fields for a text diff.
//
// All functions are pure. Package planner decides what a finding means.
package compare
