package hook

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// secrets lists the content of Secrets that the hook received, as bodies for mask.Scrub. It
// is needed because hooks may log their input.
func (c *contexts) secrets(masker mask.Masker) []map[string]any {
	var bodies []map[string]any
	for name, entries := range c.snapshots {
		secret := c.ofSecrets(name)
		for _, e := range entries {
			bodies = appendSecrets(bodies, masker, e, secret)
		}
	}
	for _, t := range c.triggers {
		if t.Change != nil {
			bodies = appendSecrets(bodies, masker, t.Change.Entry, c.ofSecrets(t.Name))
		}
	}
	return bodies
}

func (c *contexts) ofSecrets(name string) bool {
	k := c.hook.Config.FindKubernetes(name)
	return k != nil && mask.IsSecretKind(k.Kind)
}

// appendSecrets adds the secret content of an entry. The whole result of a filter on a Secret
// counts as secret.
func appendSecrets(bodies []map[string]any, masker mask.Masker, e snapshot.Entry, secret bool) []map[string]any {
	masked := e.Object != nil && masker.HasRuleFor(e.Object)
	if masked {
		bodies = append(bodies, e.Object)
	}
	if e.Filtered && (secret || masked || mask.IsSecretKind(e.Ref.Kind)) {
		bodies = append(bodies, mask.AsSecret(e.Result))
	}
	return bodies
}

// secrets lists the secrets that a run has received, and those that it has written so far.
func (q Request) secrets(masker mask.Masker, input *contexts, written Result) []map[string]any {
	all := append(input.secrets(masker), output.Bodies(written.Operations)...)
	if q.Secrets == nil {
		return all
	}
	marked := append(q.Secrets(q.Settings), q.Secrets(q.Values)...)
	if patched, _, err := written.Patch.Replay(q.Values); err == nil { // Take reports the error
		marked = append(marked, q.Secrets(patched)...)
	}
	return append(all, mask.AsSecret(marked))
}

// newMasker returns the masker of the application, after it has seen the values that a run has read and set so far.
func (r *Runner) newMasker(q Request, written Result) mask.Masker {
	patched, _, err := written.Patch.Replay(q.Values)
	if err != nil { // Take reports the error
		patched = nil
	}
	r.Tracker.NoteValues(q.Settings, q.Values, patched)
	return r.Tracker.AddTo(r.Masker)
}

// ListReadNames returns the names and namespaces of the objects that the run has read. A filter on Secrets may return them.
func (r Result) ListReadNames() sets.Set[string] {
	names := sets.New[string]()
	if r.input == nil {
		return names
	}
	for _, entries := range r.input.snapshots {
		for _, e := range entries {
			names.Insert(e.Ref.Name, e.Ref.Namespace)
		}
	}
	return names
}

// Contexts returns the binding contexts of the run, as the hook read them. hide replaces the
// fields of each object. The result is nil if the hook didn't start, or if its snapshots
// have more than limit bytes.
func (r Result) Contexts(
	limit int, hide func(binding string, fields map[string]any, ofSecret bool) map[string]any,
) []any {
	c := r.input
	if c == nil {
		return nil
	}
	for _, data := range c.encoded {
		limit -= len(data) * len(c.triggers)
		if limit < 0 {
			return nil
		}
	}
	entry := func(name string, e snapshot.Entry) map[string]any {
		return hide(name, e.Fields(), c.ofSecrets(name) || mask.IsSecretKind(e.Ref.Kind))
	}
	list := func(name string) any {
		all := []any{}
		for _, e := range c.snapshots[name] {
			all = append(all, entry(name, e))
		}
		return all
	}
	all := []any{}
	for _, t := range c.triggers {
		all = append(all, c.fields(t, list, entry))
	}
	return all
}
