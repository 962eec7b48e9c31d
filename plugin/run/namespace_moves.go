package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// announceNamespace says where objects without a namespace go, if that may surprise the user. current is the
// namespace of the connection.
func announceNamespace(remarks *plan.Findings, t target.Target, rec *state.Record, current string) {
	namesNamespace := t.IsInstallation && t.Name != t.Manifest
	switch {
	case t.IsInstallation && t.HasOthers && !rec.Exists:
		remarks.Add(plan.Note(plan.TypeTarget,
			"%s is a new installation of manifest %s, in namespace %s. The other installations stay. To move one, use --change-namespace",
			t.Name, t.Manifest, t.Namespace))
	case t.FormerNamespace != "":
		remarks.Add(plan.Caution(plan.TypeTarget,
			"manifest %s: its record has objects in namespace %s, but -n is %s",
			t.Manifest, t.FormerNamespace, t.Namespace).In(t.Manifest))
	case t.Namespace != current && !namesNamespace:
		remarks.Add(plan.Caution(plan.TypeTarget,
			"manifest %s: objects without a namespace stay in their recorded namespace %q, although the context's namespace is %q (use -n to choose a namespace)",
			t.Manifest, t.Namespace, current).In(t.Manifest))
	}
}

// confineToTargets keeps a run with files away from other environments, and from another installation in
// its own record.
func confineToTargets(ctx context.Context, f *builtFiles, policy *planner.Policy) (err error) {
	policy.Preview, err = f.lookup.FindPreviewBounds(ctx)
	if err != nil {
		return err
	}
	if !policy.Prune || policy.ChangeNamespace {
		return nil
	}
	for i, in := range f.inputs {
		t := f.targets[in.Manifest]
		if in.Record == nil || in.Unselected {
			continue
		}
		followsTypedNamespace := t.TypedNamespace != "" && f.built[in.Manifest].FollowsNamespace
		if !followsTypedNamespace || !leavesNamespace(in) {
			continue
		}
		f.inputs[i].OnlyNamespace, err = f.lookup.FindOnlyNamespace(ctx, t, in.Record)
		if err != nil {
			return err
		}
	}
	return nil
}

// leavesNamespace reports whether a record has a namespace in which the files have no object.
func leavesNamespace(in planner.Input) bool {
	return !collectNamespaces(in.Objects).HasAll(in.Record.Namespaces()...)
}

func collectNamespaces(objects []object.Object) sets.Set[string] {
	used := sets.New[string]()
	for _, o := range objects {
		used.Insert(o.Namespace())
	}
	return used.Delete("")
}

// describeOtherSources returns a text for each manifest whose files are others than last time, and share no
// namespace with its record. They are probably a second overlay, which would replace the first one.
func (p *Planned) describeOtherSources() (texts []string) {
	if p.result.Planner.ChangeNamespace {
		return nil
	}
	for _, in := range p.inputs {
		if in.Record == nil || in.Unselected || in.Record.Source == "" {
			continue
		}
		recorded := in.Record.Namespaces()
		built := collectNamespaces(in.Objects)
		if len(recorded) == 0 || len(built) == 0 || built.HasAny(recorded...) {
			continue
		}
		source := p.loaded.IdentifySource(in.Manifest)
		if source != "" && source != in.Record.Source {
			texts = append(texts, fmt.Sprintf("manifest %s was applied from other files to namespace %s, and these files use namespace %s. "+
				"Use another manifest name to keep both, or --change-namespace to move the objects",
				in.Record.Address(), wording.List(recorded, maxRefusals), wording.List(sets.List(built), maxRefusals)))
		}
	}
	return texts
}

// refuseMoves refuses a plan that would move objects to another namespace because of -n, and so
// delete them from their recorded namespace. -n may be mistyped, or two namespaces may have a
// manifest of the same name. Once the record lists the objects in the new namespace too, the old
// ones can be deleted. It also refuses the results of describeOtherSources and checkNamespaceChoice.
func (p *Planned) refuseMoves() error {
	if err := p.checkMoves(); err != nil {
		return host.Refuse("%w\nnothing was written", err)
	}
	return nil
}

func (p *Planned) checkMoves() error {
	if err := p.checkNamespaceChoice(); err != nil {
		return err
	}
	if p.result.Planner.ChangeNamespace {
		return nil
	}
	texts := p.describeOtherSources()
	for _, m := range p.Plan.Manifests {
		from := p.targets[m.Name].FormerNamespace
		if from == "" || from == m.DefaultNamespace {
			continue
		}
		moved := countMoved(slices.Concat(p.Plan.Objects, p.Plan.Omitted), m, from)
		if moved > 0 {
			texts = append(texts, fmt.Sprintf("manifest %s is recorded in namespace %s, and -n %s would move %s and delete the old ones. "+
				"Use another manifest name for a copy in another namespace, or --change-namespace to move them",
				m.Name, from, m.DefaultNamespace, wording.Count(moved, "object")))
		}
	}
	if len(texts) == 0 {
		return nil
	}
	return errors.New(strings.Join(texts, "\n"))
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
func (c *comparison) namespaceToRecord(m plan.Manifest) string {
	from := c.targets[m.Name].FormerNamespace
	left := slices.ContainsFunc(c.Plan.Leftover, func(l plan.Leftover) bool {
		return l.Manifest == m.Name && l.Namespace == from
	})
	if from != "" && from != m.DefaultNamespace && (left || c.Plan.Partial(m.Name)) {
		return ""
	}
	return m.DefaultNamespace
}

// renameMovedInstallations names each further installation after the namespace that it has moved to.
func (p *Planned) renameMovedInstallations(ctx context.Context) error {
	for _, m := range p.Plan.Manifests {
		t := p.targets[m.Name]
		hasMoved := t.IsFurtherInstallation() &&
			t.Qualifier == t.FormerNamespace &&
			p.namespaceToRecord(m) == t.Namespace
		isInNamespace := func(at state.Address) bool { return at.Qualifier == t.Namespace }
		if !hasMoved || slices.ContainsFunc(m.Record.Siblings, isInNamespace) {
			continue
		}
		if err := edit.RenameTo(ctx, p.lookup, m.Record.Address(), m.Record.Manifest, t.Namespace); err != nil {
			return err
		}
	}
	return nil
}
