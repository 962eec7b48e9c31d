package history

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// dropExposedValues drops the value of an override once its object hides it. The user may declare it as secret later.
func (h *History) dropExposedValues(x hider) {
	bodies := map[contentID]map[string]any{}
	for _, r := range h.Revisions {
		for i, o := range r.Overrides {
			if o.Reuse.ShownIn == (object.Ref{}) {
				continue
			}
			versions := h.versions.at(runEnd(r.Number))
			at := slices.IndexFunc(versions, func(v version) bool { return v.ref() == o.Reuse.ShownIn })
			if at < 0 {
				continue // the run hasn't written the object
			}
			id := versions[at].contentID
			known, isKnown := h.bodies[id]
			if !isKnown || !known.HasBody() {
				continue
			}
			if _, isHidden := bodies[id]; !isHidden {
				bodies[id] = x.hide(known)
			}
			if o.isHiddenIn(known, bodies[id]) {
				r.Overrides[i].Value = nil
				r.Overrides[i].Reuse.ShownIn = object.Ref{}
			}
		}
	}
}

// isHiddenIn is false for an object that never had the value, as after a failed write.
func (o Override) isHiddenIn(stored state.Entry, hidden map[string]any) bool {
	var value any
	if err := json.Unmarshal(o.Value, &value); err != nil {
		return true
	}
	text, isNumber := object.NumberText(value)
	if !isNumber {
		text = fmt.Sprint(value)
	}
	return !mask.ShowsText(hidden, text) && (len(stored.Hidden) > 0 || mask.ShowsText(stored.LastApplied(), text))
}
