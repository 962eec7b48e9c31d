// Package kinds has the facts about kinds, as pure functions: which groups are built in, what a
// CustomResourceDefinition defines, which kinds run Pods, and which objects a Pod refers to.
//
// A new kind of workload is one row in workloads.go.
package kinds
