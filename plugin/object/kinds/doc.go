// Package kinds has the facts about kinds, as pure functions: which groups are built in, what a
// CustomResourceDefinition defines, and which kinds run Pods.
//
// well_known.go names the common kinds, such as kinds.Secret. A new kind of workload is one row in workloads.go.
package kinds
