// Package wait decides when the wait for an object is over.
//
// A [Waiter] is a state machine without IO. [Waiter.Step] takes one [Input] and the time. It returns reports for
// the caller, and requests for observations and alarms. Their answers are further inputs.
//
//	caller ── commands.go ─────→ Waiter ── reports.go ──→ caller
//	                             ↑    │
//	             observations.go └────┘ requests.go       package observe answers them from a cluster
//
// # States of a subject
//
//	Begin ─→ waiting ─→ watched ─→ ended      ready, and it stays healthy
//	           │  ↑        │
//	           │  └────────┘                  a look finds it unready, or a reloader restarts it
//	           ├─→ explaining ─→ ended        it has failed, and its cause is read
//	           └─→ ended                      it is ready or deleted, or the wait ends with a note
//
// Only an object that the run has set in motion is watched: a workload with new Pods or new settings, or a custom
// resource with a new spec. [Confirm] looks at all of them until one look finds them settled.
//
// # Files
//
//	first_wait.go, ending.go   the transitions of a waiting subject
//	confirmation.go            the transitions of a watched one
//	instability.go             why a watched subject hasn't settled
//	judge.go, reload.go        the verdict on one state of an object
//	old_deadline.go            the exceeded deadline of a Deployment's earlier release
//	first_answer.go            the longer wait for a known operator
//	unknown.go                 a subject that can't be read
//	containers.go              the history of each container
//	pods.go, stuck.go          what the Pods of a waiting subject show
//	hopeless.go                a fault that has lasted too long
//	stalled.go                 started Pods that may wait for a hook
//	dead_pods.go               the broken Pods that a StatefulSet doesn't replace
//	unprobed.go                the first seconds of a container without a readiness probe
//	failed_pull.go             a stopped Pod whose successor lacks its image
//	patience.go                the other work that failing Pods may need
//	first_limit.go             the limit that will end a wait
//
// # Invariants
//
//   - The same inputs at the same times give the same results. The package knows no cluster, clock, graph or record.
//   - An object that is ready at its Begin causes no read, unless its operator has yet to answer, or an earlier
//     run ended while it waited for the object.
//   - Beyond kstatus, the report of an operator only holds or fails an object that a run wrote. An error at the end
//     of the wait fails every object whose spec the run has changed.
//   - Hooks and tests wait for an operator for maxOperatorLead, or for a third of the shortest timeout if that
//     is less. Later objects wait until the end.
//   - Failing Pods only count when no other object is underway without a fault, and they have tried again since.
//   - A watched subject must keep the run's values, stay ready, and have settled Pods. So it may wait or fail after
//     it was ready. At the time limit, a container fails it if it is down or has restarted three times.
//   - The texts of reports contain no secret values.
package wait
