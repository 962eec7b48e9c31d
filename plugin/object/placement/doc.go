// Package placement tells which nodes take a Pod. It only compares labels and taints, and is no scheduler.
package placement
