package rollback

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// FindRedeployed returns the workloads whose Pods would again be those that the last rollback has removed, and the
// revision that had them. objects are all desired ones of the manifest. Jobs don't count, since a rollback leaves them.
func FindRedeployed(past *history.History, objects []*plan.Object, hasher mask.Hasher) (workloads []object.Ref, revision int) {
	all := past.ListStarted()
	left, since := history.SplitAtLastRollback(all)
	if len(left) == 0 {
		return nil, 0
	}
	desired := podInputs{}
	for _, o := range objects {
		if !o.IsRemovedFromFiles() {
			desired[o.Ref], _ = hasher.Keyed(o.Desired.Body) // without a key, it equals no recorded body
		}
	}
	deployed := []podInputs{newPodInputs(past.Recorded())}
	for _, i := range since {
		deployed = append(deployed, readPodInputs(past, all[i]))
	}
	for _, i := range left {
		bad := readPodInputs(past, all[i])
		for _, o := range objects {
			wanted := desired.describe(o.Ref)
			hasSame := func(other podInputs) bool { return object.Equal(other.describe(o.Ref), wanted) }
			if wanted != nil && hasSame(bad) && !slices.ContainsFunc(deployed, hasSame) {
				workloads = append(workloads, o.Ref)
			}
		}
		if len(workloads) > 0 {
			return workloads, all[i].Number
		}
	}
	return nil, 0
}

// podInputs has objects with hashes in place of their secret values.
type podInputs map[object.Ref]map[string]any

func newPodInputs(entries []state.Entry) podInputs {
	all := podInputs{}
	for _, e := range entries {
		all[e.Key.Ref()] = e.Body
	}
	return all
}

func readPodInputs(past *history.History, r history.Revision) podInputs {
	entries, _ := past.Objects(r.Number) // the history has listed the revision
	return newPodInputs(entries)
}

// describe returns the Pod template of a workload and the settings that it reads, or nil.
func (all podInputs) describe(workload object.Ref) []any {
	body := all[workload]
	if body == nil || !kinds.IsWorkload(workload) || isJob(workload) {
		return nil
	}
	inputs := []any{withoutReleaseMarks(workload, body)}
	for _, from := range listSources(workload, body) {
		values := map[string]any{}
		for _, field := range []string{"data", "stringData", "binaryData"} {
			maps.Copy(values, fields.MapAt(all[from.ref], field))
		}
		if from.key == "" {
			inputs = append(inputs, values)
		} else {
			inputs = append(inputs, values[from.key])
		}
	}
	return inputs
}

// withoutReleaseMarks returns the Pod template without what a new version of the chart changes by itself. A checksum may
// cover the labels of a ConfigMap, whose values are compared anyway.
func withoutReleaseMarks(workload object.Ref, body map[string]any) map[string]any {
	template := compare.WithoutMetadata(kinds.Template(workload, body), "labels", report.ListVersionLabels()...)
	return compare.WithoutMetadata(template, "annotations", listChecksums(workload, body)...)
}
