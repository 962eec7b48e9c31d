package releases

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNamedValues limits the keys in a warning.
const maxNamedValues = 20

// compareValues warns if the run lacks values that the user gave Helm.
func (s Set) compareValues(manifest string, key helm.Key, stored storage.Release) {
	built, _ := s.findResult(manifest)
	for _, r := range built.Releases {
		if newKey(r) != key || r.Values == nil {
			continue
		}
		missing := listMissingKeys(stored.Values, r.Values)
		if len(missing) > 0 {
			// With a revision, Helm reads its Secret by name. That still works after the takeover.
			command := s.Commands.Helm("get", "values", key.Name,
				"-n", s.StorageNamespaces.Locate(key).Namespace, "--revision", strconv.Itoa(stored.Revision), "-o", "yaml")
			s.Remarks.Add(plan.Warning(plan.TypeHelmValues,
				"manifest %s: Helm's release %s has values that this run lacks: %s. To keep them, add the output of: %s",
				manifest, key.Name, wording.List(missing, maxNamedValues), command).In(manifest))
		}
	}
}

// listMissingKeys returns the keys of the values that given lacks, as --set spells them. A list is one value.
func listMissingKeys(values, given map[string]any) (missing []string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		name := strings.ReplaceAll(key, ".", `\.`)
		inner, isMap := values[key].(map[string]any)
		other, isGiven := given[key]
		otherInner, isOtherMap := other.(map[string]any)
		if !isMap && !isGiven {
			missing = append(missing, name)
		}
		if isGiven && !isOtherMap { // it replaces all inner values
			continue
		}
		for _, below := range listMissingKeys(inner, otherInner) {
			missing = append(missing, name+"."+below)
		}
	}
	return missing
}
