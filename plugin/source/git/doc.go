// Package git shows the disk as it was at a git revision, and finds the commit of a work tree. It runs
// the program git.
//
// A [Tree] has the paths of the disk. It answers for each path like this:
//
//	in the revision, and unchanged    from the work tree
//	in the revision, and changed      from git, with the line ends of the work tree
//	ignored, or outside               from the disk, see Tree.ListShared
//	any other file                    it doesn't exist
//
// # Invariants
//
//   - It changes neither the work tree nor the index, and it runs no hook.
//   - It fetches nothing.
//   - It only reads the directories and files that a caller asks for.
package git
