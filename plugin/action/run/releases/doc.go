// Package releases has the steps of a run that concern the releases of charts.
//
//	history.go          whether a chart is installed or upgraded, and its revision
//	upgrades.go         upgrades of releases whose chart and values are unchanged
//	install_only.go     objects and values that a chart renders only for an installation
//	hooks.go            which hooks run around the objects of a plan
//	own_objects.go      the objects that lookup shows with Helm's marks
//	outliving.go        the created Namespace and the CRDs of crds/
//	hook_rights.go      whether a hook may delete an object
//	hook_objects.go     the hooks of a plan in their order
//	hook_history.go     those hooks and their lasting objects, for a revision
//	hook_hashes.go      which hooks have changed since the last apply
//	hook_diffs.go       the diffs of these hooks, and their masked copies in the record
//	preview_hooks.go    the hooks of a preview in the namespace of another environment
//	shared_objects.go   objects that are also hooks
//	notes.go            NOTES.txt
//	deletion_hooks.go   the same for destroy, and the hooks that a record names
//	generated_secrets.go values of Secrets that a chart would replace by generated ones
//	kept_secrets.go     those that return from a PVC without a workload
//	other_contexts.go   releases of a helmfile for another kubeContext
//	dropped.go          the objects that a chart has dropped since the last good revision
//	takeover.go         releases that Helm has installed, and takeover_values.go for their values
//	takeover_former.go  their objects that the charts no longer have
//	controlled.go       releases that a controller such as Flux owns, or stores elsewhere
//	flux.go             whether Flux would undo a takeover
//	helm_hooks.go       the hooks of an upgrade that Helm itself runs
//
// A [Set] is a view of the run. Only [Set.FinishTakeovers] writes to the cluster. Package hooks runs
// the hooks.
package releases
