// Package install creates the objects that run the packages controller in a cluster.
//
// # Data flow
//
//	Options ─Objects─► []Object ─┬─ YAML, JSON      printed, with the purpose of each right
//	                             └─ Manifest of each ─► plan and apply (command)
//
//	options.go     options and their validation
//	objects.go     all objects, in the order in which they are applied
//	rights.go      the rules of the roles, each with its purpose
//	workload.go    Deployment, Service and PodDisruptionBudget
//	monitoring.go  PrometheusRule and ServiceMonitor
//	print.go       YAML and JSON output
//	current.go     the options of an existing installation, and facts about its cluster
//	remaining.go   objects that an installation leaves behind, but that aren't in its records
//
// # Two records
//
// The CustomResourceDefinitions have their own record, DefinitionsManifest. Deleting them
// deletes all Applications too. "packages uninstall --crds=keep" therefore keeps this record
// and its objects. All other objects are in the record Manifest.
//
// # What always holds
//
//   - The result of Objects depends only on its Options. It doesn't use a cluster, the time or
//     random values. What the cluster supports is an option.
//   - The installed controller doesn't create definitions, policies or namespaces, because they
//     are installed with it. So it doesn't need the rights for that. It only updates the
//     existing configuration of the webhook.
//   - Every rule of a role has its purpose as a comment. Rules name their objects if possible.
//   - The controller can't grant rights that it doesn't have itself (escalate, bind,
//     impersonate), except with RightsAll.
//   - The objects contain no secrets.
package install
