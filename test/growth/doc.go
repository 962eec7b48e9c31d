// Package growth has inputs of any size, to show that the cost of a run grows no faster than its input.
//
// Its tests compare the allocations of the plugin at two sizes, so they need no clock. The group growth of
// test/bench compares CPU time, which also finds a search that allocates nothing.
package growth
