// Package handover plans the changes in which new Pods take over from Pods that run now
// (docs/reference/order.md). It fills in plan.Handover, which package order turns into edges.
//
//	traffic.go        an Ingress, a route or a Service changes after its new target is ready
//	traffic_first.go  unless the new Pods may need that change
//	routes.go         who serves each host and path, before and after the run
//	addresses.go      any other update that replaces the name of a departing Service waits too
//	exchanges.go      the current holder of an exclusive value, such as a host, goes directly before its next holder
//	losses.go         unless its deletion loses something
//	governors.go      a departing quota, webhook or autoscaler is deleted before the objects that it governs are written
//	rivals.go         a departing workload is deleted before a new one takes its volume or host port
//	writers.go        which live Pods use that volume, whatever record has them
//	volumes.go        which volumes two workloads can't share
//	host_ports.go     which host ports they can't share
//
// # Invariants
//
//   - A plan in which no traffic moves, and no workload starts to use an existing volume or a taken host port,
//     causes no request.
//   - A missing right gives a note and no handover. Any other failed read is an error: of the plan for
//     rivals, and in plan.Handover.ReadErr for traffic.
//   - A new workload is refused if its rival isn't deleted first.
//   - The package only reads.
package handover
