// Package confine limits an application to objects in the namespace of its instance.
//
// # Responsibility
//
// The user who creates an Application often has rights in only one namespace. The controller
// that acts for this user has rights in many. So the controller itself must reject access to
// other namespaces. These packages use confine:
//
//	packages/render         objects of the templates, and the template function lookup
//	packages/author/lint    rules instance-namespace and scope
//	packages/hook           kubernetes bindings, and operations on objects
//	packages/release        objects and hooks that a stored revision lists
//
// # Invariants
//
//   - Cluster-scoped kinds are rejected, whatever the name of the object.
//   - Unknown kinds are accepted, because their scope isn't known. Package hook/live checks
//     again, with the kind that the cluster has for the name in the hook's configuration.
//   - The package never changes or drops objects. It reports faults, and the caller rejects
//     everything. Only packages/release continues without the faulty objects, because users can
//     write the revisions that it reads.
package confine
