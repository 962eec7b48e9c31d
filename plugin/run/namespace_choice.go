package run

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkNamespaceChoice refuses changes in another namespace than the context or -n names.
func (p *Planned) checkNamespaceChoice() error {
	changed := findChangedManifests(p.Plan)
	for _, m := range p.Plan.Manifests {
		if err := p.targets[m.Name].ContextErr; err != nil && changed.Has(m.Name) {
			return err
		}
	}
	ignored := warnAboutIgnoredNamespace(p.inputs, p.targets)
	if len(ignored) == 0 {
		return nil
	}
	for _, o := range p.Plan.Objects {
		changesRecorded := o.Op.Writes() && isRecorded(p.records[o.Manifest], o.Ref)
		if changesRecorded && p.targets[o.Manifest].HasNewFlag && p.hasPlainFiles(o.Manifest) {
			return fmt.Errorf("%s. The run would change %s, and no earlier apply had this -n: omit -n, or change the namespace in the files",
				ignored[0], o.Ref)
		}
	}
	return nil
}

// findIgnoredNamespace returns the value of -n if the files put all objects of a manifest elsewhere. Otherwise it returns "".
func (p *Planned) findIgnoredNamespace(manifest string) string {
	typed := p.targets[manifest].TypedNamespace
	used := collectNamespaces(p.findInput(manifest).Objects)
	if len(used) == 0 || used.Has(typed) {
		return ""
	}
	return typed
}

// hasPlainFiles reports whether kubectl could apply a manifest. Unlike kubectl, Helm accepts any -n.
func (p *Planned) hasPlainFiles(manifest string) bool {
	m, _ := p.loaded.File.FindManifest(manifest)
	return m.Type == "yaml" || m.Type == "kustomize"
}

// warnAboutIgnoredNamespace returns a warning if -n applies to none of the namespaced objects.
func warnAboutIgnoredNamespace(inputs []planner.Input, all targets) []string {
	typed := ""
	used := sets.New[string]()
	for _, in := range inputs {
		if !in.Unselected && all[in.Manifest].TypedNamespace != "" {
			typed = all[in.Manifest].TypedNamespace
			maps.Copy(used, collectNamespaces(in.Objects))
		}
	}
	if len(used) == 0 || used.Has(typed) {
		return nil
	}
	return []string{fmt.Sprintf("-n %s has no effect: the files put all objects into namespace %s",
		typed, wording.List(sets.List(used), maxRefusals))}
}
