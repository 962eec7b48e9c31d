// Package flags declares the flags of commands. A declaration has all facts about its flag:
//
//	f := flags.For(cmd)
//	f.BoolVar(&p.Prune, "prune", false, "Delete recorded objects that are no longer in the files",
//		flags.Common, flags.SavedInPlan, flags.NotInUndo, flags.InShortHelp("apply", "plan"))
//
// The help, saved plans and the undo of --atomic ask each flag for these facts.
//
// # Invariants
//
//   - Every flag has a Group. A flag of plan says whether a plan saves it, and a flag of apply or rollback
//     says whether an undo keeps it. TestEveryFlagHasDecided in package command checks that.
//   - No other code lists flags by name for one of these questions.
package flags
