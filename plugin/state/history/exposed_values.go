package history

import (
	"bytes"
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
		for _, o := range r.Overrides {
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
			isOutlined := bodies[id] != nil && x.keepOutlines(known).ShowText(o.formatValue())
			if !isOutlined && o.isHiddenIn(known, bodies[id]) {
				h.dropValue(o)
			}
		}
	}
}

// dropValue also covers the revisions that have continued the value without an object.
func (h *History) dropValue(exposed Override) {
	for _, r := range h.Revisions {
		for i, o := range r.Overrides {
			if o.Key == exposed.Key && bytes.Equal(o.Value, exposed.Value) {
				r.Overrides[i].Value = nil
				r.Overrides[i].Reuse.ShownIn = object.Ref{}
			}
		}
	}
}

// continueValues stores each value that no object shows, if an earlier revision has stored it. Such a value has no object
// that could hide it, so it is dropped here once a run no longer stores it.
func (h *History) continueValues(next []Override) []Override {
	next = slices.Clone(next)
	for _, r := range h.Revisions {
		for _, earlier := range r.Overrides {
			i := slices.IndexFunc(next, func(o Override) bool { return o.Key == earlier.Key && o.Value == nil })
			switch {
			case i < 0 || earlier.Value == nil:
			case bytes.Equal(earlier.Value, next[i].Unshown):
				next[i].Value = earlier.Value
			case earlier.Hash != "" && earlier.Hash == next[i].Hash && earlier.Reuse.ShownIn == (object.Ref{}):
				h.dropValue(earlier)
			}
		}
	}
	return next
}

// formatValue returns the value as an object would show it. It is empty if the value is damaged.
func (o Override) formatValue() string {
	var value any
	if err := json.Unmarshal(o.Value, &value); err != nil {
		return ""
	}
	if text, isNumber := object.NumberText(value); isNumber {
		return text
	}
	return fmt.Sprint(value)
}

// isHiddenIn is false for an object that never had the value, as after a failed write.
func (o Override) isHiddenIn(stored state.Entry, hidden map[string]any) bool {
	text := o.formatValue()
	return text == "" || (!mask.ShowsText(hidden, text) && (len(stored.Hidden) > 0 || mask.ShowsText(stored.LastApplied(), text)))
}
