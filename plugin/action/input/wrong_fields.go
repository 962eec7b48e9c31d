package input

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// wrongField is a field that a server would refuse.
type wrongField struct {
	check.Fault
	of object.Object
}

func (w wrongField) String() string {
	return fmt.Sprintf("%s: %s: %s", w.of.Position(w.Path), w.of.Ref().Brief(), w.describe())
}

func (w wrongField) describe() string {
	return fmt.Sprintf("%s (Kubernetes %s)", w.Describe(w.of), check.TypesVersion)
}

func findWrongFields(objects []object.Object) (all []wrongField) {
	for _, o := range objects {
		for _, f := range check.Types(o) {
			all = append(all, wrongField{f, o})
		}
	}
	return all
}

// CheckTypes refuses unknown fields and wrong types in the selected manifests, or adds notes for a lenient source.
func (l *Loaded) CheckTypes(results []builder.Result, remarks *plan.Findings) error {
	var objects []object.Object
	for _, r := range slice.Filter(results, func(r builder.Result) bool { return l.Selected[r.Manifest] }) {
		objects = append(objects, r.Objects...)
		for _, release := range r.Releases {
			for _, hook := range release.Hooks {
				objects = append(objects, hook.Object)
			}
		}
	}
	found := findWrongFields(objects)
	if !l.Source.Lenient {
		return refuseMistakes(found, func(wrongField) bool { return true })
	}
	for _, w := range found {
		remarks.Add(plan.Caution(plan.TypeInput, "%s", w).About(w.of.Ref()))
	}
	return nil
}

// listNewWrongFields returns a risk for each one that the old files lack. A newer cluster may have accepted the others.
func listNewWrongFields(desired, old side) (risks plan.Findings) {
	identify := func(w wrongField) string { return w.of.Ref().String() + w.Describe(w.of) }
	found := findWrongFields(desired.objects)
	faulty := sets.New(slice.Map(found, func(w wrongField) object.Ref { return w.of.Ref() })...)
	known := sets.New[string]()
	for _, w := range findWrongFields(slice.Filter(old.objects, func(o object.Object) bool { return faulty.Has(o.Ref()) })) {
		known.Insert(identify(w))
	}
	for _, w := range slice.Reject(found, func(w wrongField) bool { return known.Has(identify(w)) }) {
		risk := plan.Finding{Type: plan.TypeRisk, Severity: plan.SeverityInfo, Risk: plan.RiskWrongField}
		risk = risk.In(desired.manifests[w.of.Ref()]).About(w.of.Ref())
		risk.SetPredicate(fmt.Sprintf("has a mistake in %s: %s", w.of.Position(w.Path), w.describe()))
		risks.Add(risk)
	}
	return risks
}
