package review

import (
	"slices"
)

// versionLabels change on nearly every object of a new release.
var versionLabels = []string{"app.kubernetes.io/version", "helm.sh/chart", "chart", "version"}

func (e entry) changesOnlyVersionLabels() bool {
	isPlainUpdate := e.attention == attentionChange || e.attention == attentionShared
	isOther := func(it item) bool { return !it.isVersionLabel() }
	return isPlainUpdate && len(e.items) > 0 && !slices.ContainsFunc(e.items, isOther)
}

// isVersionLabel is false for the labels of a Pod template, since they restart Pods.
func (it item) isVersionLabel() bool {
	path := it.change.Path
	isLabel := len(path) == 3 && path[0].Name == "metadata" && path[1].Name == "labels"
	return isLabel && slices.Contains(versionLabels, path[2].Name)
}
