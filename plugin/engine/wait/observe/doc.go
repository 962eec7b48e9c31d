// Package observe connects a wait.Waiter with a cluster. It answers the Waiter's requests, and passes its reports on.
//
//	observer.go   gives each input to the Waiter, and starts the requests of each step
//	tracker.go    watches the objects, with one watch for many
//	pods.go       lists their Pods, and the reasons why the cluster refuses new ones
//	look.go       reads objects and Pods at one moment
//	causes.go     reads the conditions, events and logs about a failure
//
// # Invariants
//
//   - The package only reads, and decides nothing about a wait.
//   - Its state belongs to the goroutine of the caller's [Loop]. Reads run beside it, and post their results.
package observe
