package inventory

import (
	"encoding/base64"
	"encoding/json"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// ToDesired converts a record to the desired objects for a plan. Each object has the
// content of its last apply. unknown lists the entries without that content.
//
// The record only has hashes for the values of Secrets and for values that a rule has
// masked. If the live value has the same hash, ToDesired inserts the live value. Otherwise
// it inserts a value that differs from the live value, so that the plan shows a
// difference.
func ToDesired(
	rec *state.Record, live map[state.Key]Found, h mask.Hasher,
) (wanted []object.Object, unknown []state.Entry) {
	seen := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		ref := e.Key.Ref()
		if seen[ref] {
			continue // the same object in another version
		}
		seen[ref] = true
		best, _ := rec.Find(ref)
		best.Body = best.LastApplied()
		if best.Body == nil || best.ContentHash == "" {
			unknown = append(unknown, best)
			continue
		}
		wanted = append(wanted, object.Object{
			Body:   RevealLastApplied(best, live[e.Key], h),
			Origin: object.Origin{File: "the record of manifest " + rec.Manifest},
		})
	}
	return wanted, unknown
}

// RevealLastApplied returns the body of one entry, as ToDesired does.
func RevealLastApplied(e state.Entry, live Found, h mask.Hasher) map[string]any {
	return hiddenRevealed(e, revealHashes(e.LastApplied(), live, h), live, h)
}

// hiddenRevealed replaces the hashes of masked values with the live values that have
// the same hash.
func hiddenRevealed(e state.Entry, body map[string]any, f Found, h mask.Hasher) map[string]any {
	rules := e.HiddenPaths()
	if len(rules) == 0 {
		return body
	}
	var have map[string]any
	if f.Object != nil {
		have = f.Object.Object
	}
	body = h.Reveal(body, rules, have)
	if len(e.Outlines) > 0 {
		passwords := e.FindOriginals(have, h).AsPasswords()
		body = e.Outlines.Unfold(h.Fill(body, e.Outlines, h.FindPasswords(have)), passwords)
	}
	out, _ := otherThan(body, have).(map[string]any)
	return out
}

// otherThan replaces each remaining hash with a value that differs from the live value
// but has the same type, because the server must be able to parse it.
func otherThan(value, live any) any {
	switch v := value.(type) {
	case map[string]any:
		have, _ := live.(map[string]any)
		for key, item := range v {
			v[key] = otherThan(item, have[key])
		}
	case []any:
		have, _ := live.([]any)
		for i, item := range v {
			if i < len(have) {
				v[i] = otherThan(item, have[i])
			} else {
				v[i] = otherThan(item, nil)
			}
		}
	case string:
		if mask.IsKeyed(v) {
			return another(live)
		}
	}
	return value
}

func another(live any) any {
	switch v := live.(type) {
	case bool:
		return !v
	case int64:
		return v + 1
	case json.Number, float64:
		if object.Equal(v, int64(0)) {
			return int64(1)
		}
		return int64(0)
	default:
		return "another value"
	}
}

// revealHashes replaces the hashes in a Secret with the live values that have the same
// hash.
func revealHashes(body map[string]any, f Found, h mask.Hasher) map[string]any {
	if body["kind"] != "Secret" || body["apiVersion"] != "v1" {
		return body
	}
	var have, hashed map[string]any
	if f.Object != nil {
		have, _ = f.Object.Object["data"].(map[string]any)
		if keyed, err := h.Keyed(f.Object.Object); err == nil {
			hashed, _ = keyed["data"].(map[string]any)
		}
	}
	out := object.Object{Body: body}.DeepCopy().Body
	data := map[string]any{}
	for _, field := range []string{"data", "stringData"} {
		values, _ := out[field].(map[string]any)
		for k, v := range values {
			switch {
			case hashed[k] == v && v != nil:
				data[k] = have[k]
			case h.IsEmpty(v):
				data[k] = ""
			default:
				data[k] = base64.StdEncoding.EncodeToString([]byte("another value"))
			}
		}
	}
	delete(out, "stringData")
	if len(data) > 0 {
		out["data"] = data
	}
	return out
}

// These are the statuses of state drift. The first two have the names of the original
// tool.
const (
	Drifted = "live-drifted"
	Gone    = "live-missing"
	// Announced is the status of a missing object that a run had planned to create.
	Announced = facts.DriftAnnounced
	// Undecided is the status of an object that can't be compared.
	Undecided = facts.DriftUnknown
)

// ClassifyDrift returns the drift status of a planned object, or "" if it equals its last
// applied state. An object that the user may not write, or that is only missing from
// the record, hasn't drifted.
func ClassifyDrift(o report.Object) string {
	switch {
	case o.Op == plan.OpCreate || o.Op == plan.OpExists:
		return Gone
	case o.Op == plan.OpNone || o.Op == plan.OpAdopt:
		return ""
	case len(o.Differences) == 0 && o.Op != plan.OpReplace && o.Op != plan.OpBlocked:
		return ""
	}
	return Drifted
}

// LiveHash returns the content hash of a live object, computed as for the hashes in a
// record. It includes fields that the server or controllers have set, except status and
// the server's metadata. Secret values are hashed with the key of the Hasher first.
// These are the values of Secrets, and the values that the record or hide masks. hide
// may be nil. The result is "" if the object isn't valid JSON, or if it has secret
// values and the key is unknown.
func LiveHash(e state.Entry, live map[string]any, h mask.Hasher, hide func(body map[string]any) []mask.Rule) string {
	if live == nil {
		return ""
	}
	h.Hide = func(body map[string]any) []mask.Rule {
		rules := e.HiddenPaths()
		if hide != nil {
			rules = append(rules, hide(body)...)
		}
		return rules
	}
	sum, err := h.Content(live)
	if err != nil {
		return "" // an empty hash is never compared
	}
	return sum
}
