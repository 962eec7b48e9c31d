package plan

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// lastAppliedAnnotation is where client-side kubectl apply keeps its body.
const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration"

// kappOriginal is where kapp keeps its body.
const kappOriginal = "kapp.k14s.io/original"

// applied returns the last-applied object, or nil if only the owned fields are known.
func applied(want prepared, o *Object, entry state.Entry, recorded bool, h mask.Hasher) (body map[string]any, basis Basis) {
	live := o.Live
	if recorded && entry.ContentHash != "" {
		last := withoutIgnoredStatus(entry.LastApplied())
		if same, err := o.hasContent(h, entry.ContentHash); err == nil && same {
			return withStatusOf(want.desired, last), BasisUnchanged
		}
		if last != nil {
			return reveal(h, entry, last, want.desired, comparable(live)), BasisRecord
		}
	}
	if recorded {
		return nil, BasisFields
	}
	if body, ok := annotated(live, kappOriginal); ok {
		return body, BasisKapp
	}
	if body, ok := annotated(live, lastAppliedAnnotation); ok {
		return body, BasisAnnotation
	}
	return nil, BasisFields
}

// appliedByHelm returns the object as its Helm release last applied it. If the release can't be
// read, it adds a note and falls back to managedFields.
func (p Planner) appliedByHelm(ctx context.Context, w *candidate) (map[string]any, Basis) {
	body, err := w.releases.applied(ctx, p.Cluster, w.out.Ref, w.out.Live)
	if err != nil {
		w.out.Notes = append(w.out.Notes, err.Error())
	}
	if body == nil {
		return nil, BasisFields
	}
	return body, BasisHelm
}

// withStatusOf returns body with the status of from. The content hash omits the status, so bodies
// with the same hash may differ in it.
func withStatusOf(body, from map[string]any) map[string]any {
	if from == nil || object.Equal(body["status"], from["status"]) {
		return body
	}
	out := withoutStatus(body)
	showStatus(out, from)
	return out
}

// withoutIgnoredStatus applies dropStatus to a copy of a last-applied body. Otherwise a status that
// was never applied would count as removed from the files.
func withoutIgnoredStatus(body map[string]any) map[string]any {
	if body == nil {
		return nil
	}
	out := fields.Copy(body)
	dropStatus(object.Object{Body: body}, out)
	return out
}

// annotated decodes the last-applied object from an annotation of kapp or kubectl.
func annotated(live map[string]any, annotation string) (map[string]any, bool) {
	text := fields.TextAt(live, "metadata", "annotations", annotation)
	if text == "" {
		return nil, false
	}
	body, err := object.DecodeJSON([]byte(text))
	if err != nil {
		return nil, false
	}
	return object.DropNulls(comparable(withoutIgnoredStatus(body)), nil), true
}

// reveal makes the secret values of an entry comparable. It replaces each keyed hash with the
// desired or live value that has this hash. A hash without a match stays and equals no value.
func reveal(h mask.Hasher, entry state.Entry, a, desired, live map[string]any) map[string]any {
	if rules := entry.HiddenPaths(); len(rules) > 0 {
		a = h.Reveal(a, rules, desired, live)
	}
	if !isSecret(a) {
		return comparable(a)
	}
	known := map[string]any{}
	for _, field := range []string{"data", "stringData"} {
		values, _ := a[field].(map[string]any)
		for k, v := range values {
			known[k] = revealValue(h, k, v, desired, live)
		}
	}
	out := fields.Copy(object.StripServerFields(a))
	delete(out, "stringData")
	out["data"] = known
	return out
}

func revealValue(h mask.Hasher, key string, hashed any, candidates ...map[string]any) any {
	for _, c := range candidates {
		keyed, err := h.Keyed(c)
		if err != nil {
			continue
		}
		if have := lookupData(keyed, key); have.OK && have.V == hashed {
			return lookupData(c, key).V
		}
	}
	return hashed
}

func lookupData(body map[string]any, key string) fields.Value {
	data, _ := body["data"].(map[string]any)
	return fields.Get(data, key)
}

func isSecret(body map[string]any) bool {
	return body["kind"] == "Secret" && body["apiVersion"] == "v1"
}

// ownedFindings lists the fields that this tool or an adopted manager owns and that aren't in the
// files. It is used if the last-applied object is unknown. An element of a keyed list is one
// finding.
func ownedFindings(desired, live map[string]any, own compare.Ownership) []compare.Finding {
	var out []compare.Finding
	ours, all := own.Owned(), own.Wanted()
	for p := range all.Leaves().All() {
		if len(p) == 0 || fields.Lookup(desired, p).OK {
			continue
		}
		p = missingElement(desired, all, p).Copy()
		if l := fields.Lookup(live, p); l.OK && !covered(out, p) {
			out = append(out, compare.Finding{Path: p, Live: l, Guessed: !compare.Holds(ours, p)})
		}
	}
	return out
}

// appliedByOthers lists the fields that adopted server-side applies still own and that aren't in
// the files. The last-applied object lacks them if an earlier run didn't adopt their manager. known
// has the findings from the last-applied object.
func appliedByOthers(desired, live map[string]any, own compare.Ownership, known []compare.Finding) []compare.Finding {
	var applied []compare.Owner
	for _, e := range own.Entries {
		if !own.Ours(e.Author) && own.Adopted(e.Author) && e.Author.Operation == string(metav1.ManagedFieldsOperationApply) {
			applied = append(applied, e)
		}
	}
	if len(applied) == 0 {
		return nil
	}
	own.Entries = applied
	var out []compare.Finding
	for _, f := range ownedFindings(desired, live, own) {
		if !relatedToAny(f, known) {
			f.Guessed = false
			out = append(out, f)
		}
	}
	return out
}

// missingElement returns the outermost owned list element along p that is missing from the files.
// Without such an element it returns p.
func missingElement(desired map[string]any, owned *fieldpath.Set, p fieldpath.Path) fieldpath.Path {
	for i := range p {
		if at := p[:i+1]; compare.IsItem(at) && owned.Has(at) && !fields.Lookup(desired, at).OK {
			return at
		}
	}
	return p
}
