// Package follow watches objects in a cluster and passes their changes to listeners. All
// listeners with the same query share one watch.
//
// # Data flow
//
//	Pool.Follow(Query, Listener) ─► feed (one for each Query) ── cluster.Follow ── cluster
//	                                  ├─► Following: its own goroutine ─► Listener
//	                                  └─► Following …
//
// The first Following of a query opens the watch, and the last one closes it. If a watch
// breaks, it is reopened, and the objects are listed again if necessary. A Listener receives
// only the states of objects. It isn't notified of broken watches.
//
// # Invariants
//
//   - Each Listener has its own goroutine, which makes all its calls. A slow or blocked
//     Listener doesn't delay others. If an object changes several times in the meantime, the
//     Listener gets only the last state. The number of waiting changes is therefore at most the
//     number of objects.
//   - The first call is Reset with all existing objects. Reset is called again if changes may
//     have been missed.
//   - If a call panics, the program and the watch continue. The panic is reported, and Reset
//     follows, so that no change is lost.
//   - Listeners share the bodies of objects. Neither this package nor a Listener changes them.
//   - When Stop returns, no call is in progress. The last Stop also frees the watch, its
//     goroutines and its objects. A Listener must not call Stop itself.
//   - The package never writes to the cluster.
package follow
