// Command bench measures the built plugin on a real control plane that it starts, and checks the
// budgets of the design. Its table has the time, memory and requests of each program. It also shows
// how much longer kubectl and helm take for the same work.
//
//	make bench                 # up to 1,000 objects
//	make bench BENCH=10000     # up to 10,000; takes most of an hour
//	go run ./test/bench -bin bin -groups state -least 10000 -most 10000
//
// It isn't a test, since times on a shared machine vary. The program fails if a budget is exceeded.
// With -counts only the budgets for numbers of requests count, which don't vary.
//
// # Flow
//
// main.go starts the control plane and runs the groups. Each group_*.go lets programs work
// (world.go, and background.go for a running controller), compares their cost with budgets (row.go)
// and adds rows. table.go prints them.
//
// # Invariants
//
//   - All programs get the same objects, each program in its own namespace, and run one after the
//     other.
//   - Nothing is measured several times to choose the best result. The exceptions are start-up and
//     the text diff, and their rows note that.
//   - Applications are only added. A controller's memory is the current value, and the maximum for
//     a restart. relay.go counts the bytes that it reads.
package main
