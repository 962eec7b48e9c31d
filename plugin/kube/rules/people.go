package rules

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// IsByHand reports whether an entry of managedFields belongs to a person's tool. c may be nil.
//
// A built-in name counts only for updates, because a server-side apply comes from a deploying tool.
// A name in byHandManagers counts for both operations.
func (c *Config) IsByHand(manager, operation string) bool {
	if c != nil {
		if byHand, ok := c.ByHandManagers[manager]; ok {
			return byHand
		}
	}
	return operation == "Update" && isPersonsTool(manager)
}

// isPersonsTool lists the built-in names. It omits names that programs use too, such as node-fetch,
// Go-http-client, rancher and unknown.
func isPersonsTool(manager string) bool {
	switch manager {
	case "kubectl", "kubectl.exe", // subcommands without a name of their own, such as scale and cordon
		"kubectl-annotate",
		"kubectl-autoscale",
		"kubectl-client-side-apply",
		"kubectl-create",
		"kubectl-debug",
		"kubectl-edit",
		"kubectl-expose",
		"kubectl-label",
		"kubectl-patch",
		"kubectl-replace",
		"kubectl-rollout",
		"kubectl-run",
		"kubectl-set",
		"kubectl-taint",
		"k9s", "k9s.exe",
		"dashboard",          // Kubernetes Dashboard
		"GoogleCloudConsole", // GKE
		"Mozilla":            // consoles that pass on the browser's user agent, such as OpenShift's
		return true
	}
	return false
}

// byHandManagers reads the names that the user adds and removes.
func (r *reader) byHandManagers(n *yamlio.Node, at string) map[string]bool {
	names := map[string]bool{}
	readNames := func(byHand bool) func(*yamlio.Node, string) {
		return func(list *yamlio.Node, at string) {
			r.List(list, at, func(v *yamlio.Node, at string) {
				name := r.Text(v, at)
				earlier, ok := names[name]
				if ok && earlier != byHand {
					r.Found(v, at, "%q is in both add and remove", name)
				}
				names[name] = byHand
			})
		}
	}
	r.Mapping(n, at, yamlio.Field{Key: "add", Read: readNames(true)}, yamlio.Field{Key: "remove", Read: readNames(false)})
	return names
}

func encodeByHandManagers(names map[string]bool) node {
	var added, removed []string
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if names[name] {
			added = append(added, name)
		} else {
			removed = append(removed, name)
		}
	}
	n := mappingNode()
	addRules(n, "add", added, textNode)
	addRules(n, "remove", removed, textNode)
	return n
}
