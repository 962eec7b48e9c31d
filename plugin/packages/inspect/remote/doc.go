// Package remote finds the controller that answers questions about applications, and runs
// commands in its container. The controller is that of this project in a Pod, or Deckhouse.
//
// # Data flow
//
//	Finder.Find ─ Choose ┬ Socket:    a controller on this machine (debug.Socket)
//	                     ├ Exec:      Lease ─► Pod ─► Controller ─► Runner
//	                     └ Deckhouse: leading Pod ─► Platform ─► Runner
//	                                                     └ spellings ─► shape ─► debug.Guard ─► clean
//
// Each of the three is a debug.Transport, so callers use the same questions and get the same
// data from all of them. A Runner runs a command in a container. Streams implements it through
// the API server, like kubectl exec.
//
// In a container of this project's controller, the command is "packages ask". It reads a
// question from standard input, queries the socket in the container, and prints the answer as
// an HTTP response. The status separates errors from answers, and the length shows whether the
// answer is complete (Controller, ReadQuestion, WriteAnswer).
//
// In a container of Deckhouse, the command is deckhouse-controller. Its commands and output
// differ between versions. spelling.go has all forms of each command. The newest is tried
// first, and an older one if the container doesn't know it. shape.go, application.go and
// newest.go convert the output of each version to the types of package report.
// platform_log.go selects the lines about an application from the log of the leading Pod.
//
// # Invariants
//
//   - Only one Lease counts: that in controller.DefaultSystemNamespace, or in the namespace
//     that the user names. Its holder must be a Pod in the same namespace. Any user
//     could create a Lease elsewhere, and would then receive the questions, including settings.
//   - Nothing in the cluster is changed, and no shell is used. Names are passed as arguments.
//     The API server's audit log has the command, but not a question on standard input.
//   - Output and time are limited. An incomplete answer is an error.
//   - Deckhouse masks nothing and doesn't report which values are secret. So all texts in
//     settings and values count as secret, and so do all results of filters, unless the user
//     asks for secrets. Values whose keys look like secrets are removed from the whole answer.
//     Answers of this project's controller are masked again too; see debug.Guard.
//   - Only known fields of an answer are shown. An answer without known fields isn't shown at
//     all.
//   - Errors name the Pod. If the user lacks a permission, they name it.
package remote
