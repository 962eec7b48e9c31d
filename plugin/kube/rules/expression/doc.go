// Package expression evaluates users' conditions on an object, such as when it is ready or has
// failed. They are written in CEL, the Common Expression Language.
//
// # Flow
//
//	text ─ Compile ─► Condition ─ Holds(object) ─► true, false or an error
//
// # Invariants
//
//   - Compile reports every expression that is invalid or can't be a boolean, so a run fails before
//     it writes.
//   - An expression has access to one object and nothing else: no clock, no cluster, no environment.
//     The variable is usually called self.
//   - The cost of an evaluation is limited. An expression can slow down a run, but not stop it.
//   - A missing field is an error of Holds that names the field. Expressions can test for it with
//     has(self.x) or self.?x.orValue(y).
//   - Errors may contain values of the object. The caller must mask them.
package expression
