package preflight

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkNamespaceChoice refuses changes in another namespace than the context or -n names.
func (n Namespaces) checkNamespaceChoice() error {
	changed := n.Plan.FindChangedManifests()
	for _, m := range n.Plan.Manifests {
		if err := n.Targets[m.Name].ContextErr; err != nil && changed.Has(m.Name) {
			return err
		}
	}
	if err := n.checkContradictions(); err != nil {
		return err
	}
	ignored := n.describeIgnoredNamespace()
	if len(ignored) == 0 {
		return nil
	}
	for _, o := range n.Plan.Objects {
		changesRecorded := o.Op.Writes() && n.isRecorded(o)
		if changesRecorded && n.Targets[o.Manifest].HasNewFlag && n.HasPlainFiles[o.Manifest] {
			return fmt.Errorf("%s. The run would change %s, and no earlier apply had this -n: omit -n, or change the namespace in the files",
				ignored[0], o.Ref)
		}
	}
	return nil
}

// checkContradictions refuses the objects of -f and -k that name another namespace than -n, as kubectl does. Otherwise
// a run for a preview could change an object of production.
func (n Namespaces) checkContradictions() error {
	var lines []string
	typed := ""
	for _, o := range n.Plan.Objects {
		if n.contradictsFlag(o) {
			typed = n.Targets[o.Manifest].TypedNamespace
			lines = append(lines, fmt.Sprintf("%s: %s %s has the namespace %s", o.Desired.Origin, o.Ref.Kind, o.Ref.Name, o.Ref.Namespace))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	advice := "remove metadata.namespace from the files"
	if n.AllNameNamespace {
		advice += ", or omit -n"
	}
	return fmt.Errorf("-n %s contradicts the files: %s\n%s", typed, advice, strings.Join(wording.Shorten(lines, maxNames), "\n"))
}

func (n Namespaces) contradictsFlag(o *plan.Object) bool {
	typed := n.Targets[o.Manifest].TypedNamespace
	isElsewhere := typed != "" && o.Ref.Namespace != "" && o.Ref.Namespace != typed
	return isElsewhere && !n.HasTazunaFile && n.HasPlainFiles[o.Manifest] && !o.IsRemovedFromFiles() && !n.isRecorded(o)
}

func (n Namespaces) isRecorded(o *plan.Object) bool {
	i := slices.IndexFunc(n.Inputs, func(in planner.Input) bool { return in.Manifest == o.Manifest && in.Record != nil })
	if i < 0 {
		return false
	}
	_, isFound := n.Inputs[i].Record.Find(o.Ref)
	return isFound
}

// describeIgnoredNamespace returns a text if -n applies to none of the namespaced objects.
func (n Namespaces) describeIgnoredNamespace() []string {
	typed := ""
	used := sets.New[string]()
	for _, in := range n.Inputs {
		if !in.Unselected && n.Targets[in.Manifest].TypedNamespace != "" {
			typed = n.Targets[in.Manifest].TypedNamespace
			maps.Copy(used, object.CollectNamespaces(in.Objects))
		}
	}
	if len(used) == 0 || used.Has(typed) {
		return nil
	}
	return []string{fmt.Sprintf("-n %s has no effect: the files put all objects into namespace %s",
		typed, wording.List(sets.List(used), maxNames))}
}

// FindIgnoredNamespace returns the value of -n if the files put all objects elsewhere. Otherwise it returns "".
func FindIgnoredNamespace(typed string, objects []object.Object) string {
	used := object.CollectNamespaces(objects)
	if len(used) == 0 || used.Has(typed) {
		return ""
	}
	return typed
}
