// Package pods is the only reader of live Pods and their owners: the Pods and autoscalers of a workload, and
// the owners, Secrets and events of a Pod. It also lists the other objects that may use a deleted one, and
// the objects that an object owns (tree.go). Only events remain of a deleted Pod (losses.go).
//
// A Reader is one look at the cluster, and sends each request once. A plan has one Reader, which the
// deletion gate and the effects share. A caller that waits for changes takes a new Reader for each look.
//
// Other applications' Pods should cost little. Workloads share lists with their joined selectors (selectors.go). A
// check that must see all Pods only decodes those that mention a name (mentions.go).
//
// The package knows no kind of workload. Those facts are in package kinds.
package pods
