// Package plan holds the data of a plan: its objects, their operations and their differences. It
// sends no requests. Its only decisions follow from that data alone.
//
// Flow:
//
//	planner.Inputs ─ planner ─→ Plan ─┬─ checks ─→ Review ─ report.New ─→ printers, saved plans
//	                                  └─ order.ForPlan ─→ apply
//
// Invariants:
//
//   - Plan holds bodies and secrets and can't be marshalled. Package report makes its masked,
//     versioned, serialisable form. Printers may only use that form.
//   - Only the planner writes a Plan. Findings and obstacles belong to its [Review].
//   - Only [Object.SetOp] changes an operation. It drops the requests that the operation doesn't
//     send.
//   - [Change] defines when two plans of an object are the same.
//
// # Packages below
//
//	planner    makes a plan. rule_lists.go has its rules, and complete.go its later phases
//	compare    finds the fields that differ
//	check      checks new objects against their schema
//	takeover   takes fields over from kubectl, Helm and kapp
//	added      finds the fields that people have added
//	apierror   reads the refusals of the API server
//	admission  the objects of a run on which such a refusal may depend
//	prune      the guards that keep an object from being deleted
//	view       the cluster before and after a plan, which deletion, handover and effects ask
//	outdated   which Pods have another value of a ConfigMap or Secret than the live one
//	deletion   what a deletion takes along, and who still needs the object
//	handover   moves traffic and volumes from an old workload to a new one
//	held       names the steps that a failure holds back, and the way forward
//	order      decides which object waits for which
//	effects    what a plan will do to the running cluster
//	obstacle   whether a run can apply the whole plan
//	report     the masked form of a plan, for the views
//	saved      a plan in a file
package plan
