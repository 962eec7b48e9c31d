// Package schedule decides which applications may run in a cluster, and when.
//
// # Flow
//
//	ClusterInfo, modules, applications ──► rules ──► Decision for each node
//	                                              │ edges, effective order
//	                                              ▼
//	                        states: idle ─► scheduled ─► active ──► Events
//
// A node is a module or an application. The root node "global" is the platform. Each change
// returns the resulting Events in order, and the caller must handle them: Decided (report
// the decision), Run (run the application) and TakeAway (uninstall it). After a run, the
// caller calls Complete.
//
// # Rules
//
// Each rule returns a verdict or none. The first Forbid wins. Otherwise the last verdict
// counts. Applications start with Enable. Modules start with their declared state.
//
// The rules in order are: the cluster is bootstrapped, the version of Kubernetes, the
// version of the platform, mandatory modules, conditional modules, anyOf, noneOf. The last
// two only affect the decision and add no edges to the graph.
//
// # Invariants
//
//   - The package does no IO and has no clock. The same calls return the same events.
//   - An application is scheduled if it is enabled, the modules it depends on are active,
//     and every enabled module with a lower effective order is active. Applications never
//     wait for each other.
//   - The effective order of a node is at least that of its dependencies. Nodes with the
//     same order are sorted by name.
//   - A node that would close a dependency cycle is refused with a CycleError, which shows
//     the path. Nothing changes then.
//   - There are no events before Resume. Resume returns the events for all changes until
//     then.
//   - Only a known fact causes a TakeAway event. With an unknown one, an installed application
//     keeps running, and a new application or version waits.
//   - An application whose first decision is a known Forbid gets a TakeAway event, because an
//     earlier process may have installed it.
package schedule
