package recording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// restorer replaces the stand-ins of one run by present values. All other input stays as recorded.
type restorer struct {
	standIns []string
	bindings map[string]report.Snapshot
	// secrets are the inserted values. missing has the paths of the stand-ins that stay.
	secrets []any
	missing []string
}

// restoreSecrets returns a copy of a run's input with the present secrets, and those secrets.
func restoreSecrets(run report.RecordedRun, p Present) (*report.RunInput, []any) {
	r := &restorer{standIns: run.Input.StandIns, bindings: p.findSnapshots(run.Hook)}
	in := &report.RunInput{Contexts: []any{}}
	in.Settings = r.restoreMap(run.Input.Settings, p.Instance.Status.Settings, "settings")
	in.Values = r.restoreMap(run.Input.Values, p.Instance.Values, "values")
	for _, context := range run.Input.Contexts {
		in.Contexts = append(in.Contexts, rewriteEntries(asMap(context), r.restoreEntry))
	}
	slices.Sort(r.missing)
	in.StandIns = slices.Compact(r.missing)
	return in, r.secrets
}

// restoreEntry takes the secrets of the same object. An entry without a visible name only has its position.
func (r *restorer) restoreEntry(name string, recorded map[string]any, position, count int) map[string]any {
	canCount := recorded["watchEvent"] != "Deleted" && count == len(r.bindings[name].Snapshot)
	ref := object.RefOf(asMap(recorded["object"]))
	hasName := ref.Name != "" && !strings.Contains(ref.String(), standIn) // a filter on a Secret may return its name
	var present map[string]any
	for i, e := range r.bindings[name].Snapshot {
		isSameObject := hasName && ref == object.RefOf(e.Object)
		isSamePosition := !hasName && canCount && i == position
		if isSameObject || isSamePosition {
			present = map[string]any{"object": e.Object, "filterResult": e.FilterResult}
		}
	}
	return r.restoreMap(recorded, present, formatEntryPath(name))
}

func (r *restorer) restoreMap(recorded, present map[string]any, path string) map[string]any {
	out := make(map[string]any, len(recorded))
	for key, value := range recorded {
		out[key] = r.restore(value, present[key], report.Below(path, key))
	}
	return out
}

func (r *restorer) restore(recorded, present any, path string) any {
	if slices.Contains(r.standIns, path) && mayBeStandIn(recorded) {
		if present == nil {
			r.missing = append(r.missing, path)
			return recorded
		}
		r.secrets = append(r.secrets, present)
		return present
	}
	switch v := recorded.(type) {
	case map[string]any:
		return r.restoreMap(v, asMap(present), path)
	case []any:
		items, _ := present.([]any)
		if len(items) != len(v) { // the items may have moved
			items = make([]any, len(v))
		}
		out := make([]any, len(v))
		for i := range v {
			out[i] = r.restore(v[i], items[i], fmt.Sprintf("%s[%d]", path, i))
		}
		return out
	}
	return recorded
}

// mayBeStandIn is needed because only some entries of a snapshot may have a stand-in at a path.
func mayBeStandIn(value any) bool {
	if text, isText := value.(string); isText {
		return strings.Contains(text, standIn) || value == ofType(text, true)
	}
	return value != nil
}

func asMap(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}
