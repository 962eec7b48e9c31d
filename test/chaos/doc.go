// Package chaos checks that a run can be killed at any moment, and that the server can fail in any
// way, without losing anything. After one undisturbed run, the cluster and the record must be the
// same as if nothing had happened.
//
// Each test starts its own control plane and causes faults in its requests. A [testbed] is a namespace
// with one record. Its files have two versions, whose differences cover everything that a run can
// do: created, updated and pruned objects, a definition with its custom resources, and Secrets. The
// tests compare a [snapshot]: objects with their field managers, and entries with their hashes and
// last-applied bodies. It omits values that the server generates.
//
//	kill_test.go              SIGKILL at the k-th request, before and after the server performs it
//	storm_test.go             one kind of fault at a time
//	random_test.go            random faults for some time
//	owners_test.go            several actors compete for objects; a [model] says who owns them
//	deletions_test.go         environments prune objects with claims, owners and references
//	rollback_test.go          random applies and rollbacks, with kills; a second cluster is the oracle
//	rollback_projects_test.go failed releases of three manifests, and the rollback that they advise
//	rollback_advice_test.go   incidents in which a user only pastes the steps of the run and of status
//	environments_test.go      two environments in one cluster; two clusters are the oracle
//	migration_test.go         a shared record of format 3, and SIGKILL of its migration
//	controller_test.go        SIGKILL of the packages controller at random moments
//	controller_hooks_test.go  SIGKILL of the packages controller while hooks run
//
// The last two use a [fleet]: a testbed with Applications that a controller installs, upgrades and
// deletes. They compare each Application with its desired version, and check that no objects are
// left when one disappears.
//
// `make test-stress` runs a sample of the kills and all storms. `make test-promises` runs 50 steps of the
// models of owners, deletions and rollbacks. `make test-all` adds five rounds with the controller.
// `make chaos` kills at every request, causes random faults for TAZUNA_TEST_CHAOS (a duration, 30m by
// default), and runs 50 rounds with the controller. TAZUNA_TEST_ROUNDS changes the number of rounds,
// TAZUNA_TEST_STEPS the steps of each model (at most 100 in `make test-all`, 2,000 in `make chaos`),
// and TAZUNA_TEST_SEED the seed, which is printed. Without TAZUNA_TEST_BIN and
// TAZUNA_TEST_KUBECONFIG, which `make test-stress` sets, the tests are skipped.
//
// No test depends on durations or on the number of requests in a run. If a run ends before its kill,
// it must have succeeded. Waits have limits of several minutes.
package chaos
