package run

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// warnAboutMove warns if -n names another namespace than the record. A manifest with a
// defaultNamespace of its own doesn't depend on -n.
func (p *Prepared) warnAboutMove(r *build.Result, namespace string, kinds *scopes) {
	switch recorded := p.recordedIn[r.Manifest]; {
	case r.DefaultNamespace != "":
		delete(p.recordedIn, r.Manifest)
	case recorded != "" && recorded != namespace && needsDefaultNamespace(r, kinds):
		p.remarks.AddWarning("manifest %s: its record has objects in namespace %s, but -n is %s", r.Manifest, recorded, namespace)
	}
}

// needsDefaultNamespace reports whether a manifest may have a namespaced object without a namespace.
func needsDefaultNamespace(r *build.Result, kinds *scopes) bool {
	return slices.ContainsFunc(r.Objects, func(o object.Object) bool {
		if o.Namespace() != "" {
			return false
		}
		namespaced, known, _ := kinds.Namespaced(o.Ref().GroupKind(), o.GVK().Version) // kinds keeps the error
		return namespaced || !known
	})
}

// refuseMoves refuses a plan that would move objects to another namespace because of -n, and so
// delete them from their recorded namespace. -n may be mistyped, or two namespaces may have a
// manifest of the same name. Once the record lists the objects in the new namespace too, the old
// ones can be deleted.
func (p *Planned) refuseMoves() error {
	var texts []string
	for _, m := range p.Plan.Manifests {
		from := p.recordedIn[m.Name]
		if from == "" || from == m.DefaultNamespace {
			continue
		}
		if moved := countMoved(slices.Concat(p.Plan.Objects, p.Plan.Omitted), m, from); moved > 0 {
			texts = append(texts, fmt.Sprintf("manifest %s is recorded in namespace %s, and -n %s would move %s and delete the old ones. "+
				"Use another --manifest for a copy in another namespace, or --change-namespace to move them",
				m.Name, from, m.DefaultNamespace, wording.Count(moved, "object")))
		}
	}
	if len(texts) == 0 {
		return nil
	}
	return host.Refuse("%s\nnothing was written", strings.Join(texts, "\n"))
}

// countMoved counts the deletions in a namespace whose objects are new to the record in the default
// namespace of the run. They may exist there already.
func countMoved(objects []*plan.Object, m plan.Manifest, from string) int {
	arrives := map[object.Ref]bool{}
	for _, o := range objects {
		if o.Manifest == m.Name && !o.IsRemovedFromFiles() && m.Record != nil {
			_, listed := m.Record.Find(o.Ref)
			arrives[o.Ref] = !listed
		}
	}
	moved := 0
	for _, o := range objects {
		there := o.Ref
		there.Namespace = m.DefaultNamespace
		if o.Manifest == m.Name && o.Op == plan.OpDelete && o.Ref.Namespace == from && arrives[there] {
			moved++
		}
	}
	return moved
}

// namespaceToRecord returns the default namespace to store in the record. It returns "" to keep the
// recorded namespace while objects remain there. If -n was mistyped, the next run without -n then
// finds these objects again.
func (p *Planned) namespaceToRecord(m plan.Manifest) string {
	from := p.recordedIn[m.Name]
	left := slices.ContainsFunc(p.Plan.Leftover, func(l plan.Leftover) bool { return l.Manifest == m.Name && l.Namespace == from })
	if from != "" && from != m.DefaultNamespace && (left || p.Plan.Partial(m.Name)) {
		return ""
	}
	return m.DefaultNamespace
}

// warnAboutIgnoredNamespace returns a warning if -n applies to none of the namespaced objects.
func (p *Prepared) warnAboutIgnoredNamespace() []string {
	typed, used := p.host.TypedNamespace, sets.New[string]()
	for _, r := range p.results {
		for _, o := range r.Objects {
			if p.loaded.Selected[r.Manifest] && o.Namespace() != "" {
				used.Insert(o.Namespace())
			}
		}
	}
	if typed == "" || len(used) == 0 || used.Has(typed) || p.loaded.File.IsBuiltIn {
		return nil
	}
	return []string{fmt.Sprintf("-n %s has no effect: the files put all objects into namespace %s", typed, wording.List(sets.List(used), maxRefusals))}
}

// checkTypedNamespace refuses a record whose namespaced objects are all outside the namespace of -n.
func (p *Prepared) checkTypedNamespace(rec *state.Record) error {
	typed, used := p.host.TypedNamespace, rec.Namespaces()
	if typed == "" || len(used) == 0 || slices.Contains(used, typed) || p.loaded.File.IsBuiltIn {
		return nil
	}
	return host.Refuse("manifest %s has no objects in namespace %s, only in %s: omit -n, or select another manifest or environment\nnothing was written",
		rec.Address(), typed, wording.List(used, maxRefusals))
}
