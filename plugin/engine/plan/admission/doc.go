// Package admission finds the objects of a run on which a refusal of the API server may depend. A dry run sees the
// cluster from before the run, so such a refusal says nothing about the later write.
//
//	causes.go      a quota, a class, a definition, a policy or a binding that the run changes
//	policies.go    the parts of webhooks and admission policies
//	collisions.go  an exclusive value, such as a host, that another object of the run gives up
//
// The planner asks about refused dry runs, and the executor about refused writes. New and existing objects follow
// the same rules.
//
// # Invariants
//
//   - Without a refusal, the package sends no request. It only reads the policy or the webhook that refuses.
//   - The server's own validation only depends on a definition, and on the objects that fill in values.
//   - A deletion is only a cause if it comes first, like that of a quota.
package admission
