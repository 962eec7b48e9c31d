package preflight

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Namespaces has the facts that tell whether a plan puts its objects where the user expects them. The maps have the
// names of manifests as keys.
type Namespaces struct {
	Plan    *plan.Plan
	Inputs  []planner.Input
	Targets map[string]targeting.Target
	// Sources identify the files, like state.Record.Source.
	Sources map[string]string
	// FindRepository identifies their repository, like state.Record.Repository.
	FindRepository func() string
	// HasPlainFiles says whether kubectl could apply a manifest. Unlike kubectl, Helm accepts any -n.
	HasPlainFiles map[string]bool
	// HasTazunaFile is false if flags name the files.
	HasTazunaFile bool
	// AllNameNamespace is set if no object gets its namespace from -n.
	AllNameNamespace bool
	// AllowsMove is set by --change-namespace.
	AllowsMove bool
}

// Warn returns the notes about an ignored -n, and about other files.
func (n Namespaces) Warn() (findings plan.Findings) {
	findings.AddEach(plan.SeverityCaution, plan.TypeTarget, n.describeIgnoredNamespace())
	findings.AddEach(plan.SeverityCaution, plan.TypeTarget, n.describeOtherSources())
	return findings
}

// AnnounceNamespace says where objects without a namespace go, if that may surprise the user. current is the
// namespace of the connection.
func AnnounceNamespace(t targeting.Target, rec *state.Record, current string) (remarks plan.Findings) {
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
	return remarks
}

// describeOtherSources returns a text for each manifest whose files are others than last time, and share no
// namespace with its record. They are probably a second overlay, which would replace the first one.
func (n Namespaces) describeOtherSources() (texts []string) {
	if n.AllowsMove {
		return nil
	}
	for _, in := range n.Inputs {
		if in.Record == nil || in.Unselected || in.Record.Source == "" {
			continue
		}
		recorded := in.Record.Namespaces()
		built := object.CollectNamespaces(in.Objects)
		if len(recorded) == 0 || len(built) == 0 || built.HasAny(recorded...) {
			continue
		}
		if origin := n.describeOtherOrigin(in); origin != "" {
			texts = append(texts, fmt.Sprintf("manifest %s was applied from %s to namespace %s, and these files use namespace %s. "+
				"Use another manifest name to keep both, or --change-namespace to move the objects",
				in.Record.Address(), origin, wording.List(recorded, maxNames), wording.List(sets.List(built), maxNames)))
		}
	}
	return texts
}

// describeOtherOrigin returns "" if a record may come from the files of this run.
func (n Namespaces) describeOtherOrigin(in planner.Input) string {
	source := n.Sources[in.Manifest]
	switch {
	case source != "" && source != in.Record.Source:
		return "other files"
	case in.Record.Repository != "" && n.FindRepository() != "" && n.FindRepository() != in.Record.Repository:
		return "another repository"
	}
	return ""
}

// FindObstacles refuses a plan that would move objects to another namespace because of -n, and so
// delete them from their recorded namespace. -n may be mistyped, or two namespaces may have a
// manifest of the same name. Once the record lists the objects in the new namespace too, the old
// ones can be deleted. It also refuses the results of describeOtherSources and checkNamespaceChoice.
func (n Namespaces) FindObstacles() (found plan.Obstacles) {
	if err := n.checkNamespaceChoice(); err != nil {
		return plan.Obstacles{{Type: plan.ObstacleNamespace, Message: err.Error()}}
	}
	if n.AllowsMove {
		return nil
	}
	texts := n.describeOtherSources()
	for _, m := range n.Plan.Manifests {
		from := n.Targets[m.Name].FormerNamespace
		if from == "" || from == m.DefaultNamespace {
			continue
		}
		moved := countMoved(slices.Concat(n.Plan.Objects, n.Plan.Omitted), m, from)
		if moved > 0 {
			texts = append(texts, fmt.Sprintf("manifest %s is recorded in namespace %s, and -n %s would move %s and delete the old ones. "+
				"Use another manifest name for a copy in another namespace, or --change-namespace to move them",
				m.Name, from, m.DefaultNamespace, wording.Count(moved, "object")))
		}
	}
	for _, text := range texts {
		found = append(found, plan.Obstacle{Type: plan.ObstacleNamespace, Message: text, Flags: []plan.Remedy{plan.ChangeNamespace}})
	}
	return found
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
