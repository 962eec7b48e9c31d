package releases

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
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
		missing := listMissingKeys(stored.Values, r.Values, findFinalValues(r))
		if len(missing) > 0 {
			// With a revision, Helm reads its Secret by name. That still works after the takeover.
			command := s.Commands.Helm("get", "values", key.Name,
				"-n", s.StorageNamespaces.Locate(key).Namespace, "--revision", strconv.Itoa(stored.Revision), "-o", "yaml")
			s.Remarks.Add(plan.Warning(failon.TypeHelmValues,
				"manifest %s: Helm's release %s has values that this run lacks: %s. To keep them, add the output of: %s",
				manifest, key.Name, wording.List(missing, maxNamedValues), command).In(manifest))
		}
	}
}

// compareAdoptedValues is compareValues for the first apply after "state adopt". Only Helm's revision still has the values.
func (s Set) compareAdoptedValues(ctx context.Context, manifest string) {
	rec := s.Records[manifest]
	built, _ := s.findResult(manifest)
	for _, r := range built.Releases {
		key := newKey(r)
		_, isRendered := findRendering(rec, r)
		if isRendered || !s.Selected[manifest] || s.Listed[key] > 0 || !isInstalled(rec, r) {
			continue
		}
		stored, err := storage.ReadUnlisted(ctx, s.Client, s.StorageNamespaces.Locate(key))
		if err != nil {
			unknown := plan.NotChecked(failon.TypeHelmValues,
				"manifest %s: not checked: whether this run has the values of Helm's release %s: %v", manifest, key.Name, err)
			unknown.HasFailed = errors.Is(err, storage.ErrUnavailable)
			s.Remarks.Add(unknown.In(manifest))
			continue
		}
		s.Hide(stored)
		s.compareValues(manifest, key, stored)
	}
}

// findFinalValues returns nil if the values that the templates get are unknown.
func findFinalValues(r builder.Release) map[string]any {
	final, err := r.FindFinalValues()
	if err != nil {
		klog.V(2).InfoS("the values of a release are unknown", "release", r.Name, "error", err)
		return nil
	}
	return final
}

// listMissingKeys returns the keys of the values that given lacks, as --set spells them. A list is one value. A key
// doesn't count if its final value is the same, as for one that has moved into the chart.
func listMissingKeys(values, given, final map[string]any) (missing []string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		name := strings.ReplaceAll(key, ".", `\.`)
		inner, isMap := values[key].(map[string]any)
		other, isGiven := given[key]
		otherInner, isOtherMap := other.(map[string]any)
		isSame := final != nil && object.Equal(values[key], final[key])
		if !isMap && !isGiven && !isSame {
			missing = append(missing, name)
		}
		if isGiven && !isOtherMap { // it replaces all inner values
			continue
		}
		for _, below := range listMissingKeys(inner, otherInner, fields.MapAt(final, key)) {
			missing = append(missing, name+"."+below)
		}
	}
	return missing
}
