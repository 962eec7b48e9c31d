// Package workload reads the built-in kinds that run Pods: their Pod template, and the objects that
// their Pods refer to. It sends no requests.
package workload
