// Package prune decides which objects must not be deleted. Each reason is a named filter in its own
// file. The first filter that keeps an object decides, and the user sees its reason.
//
// Filters are pure. They only use one candidate and their own fields. The caller copies the facts
// from the record into the candidate. Filters run twice:
//
//   - Planning runs EntryFilters, then DefaultFilters. They decide whether an object is deleted,
//     left over or only dropped from the record.
//   - Deleting runs DefaultFilters and TakenOver again, with StillDesired and Incomplete. They
//     run once more if an object has changed meanwhile. OtherRecord runs right before each request.
//
// The order matters. Filters for objects that the record may still own come before filters that find
// another owner. NotRequested comes before the filters that a flag can turn off, so those flags are
// only suggested if the user requested pruning.
//
// Other packages add more safeguards. An empty manifest is refused, a failed build stops the run,
// and every deletion has the checked UID as a precondition.
package prune
