package preflight

import (
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// WarnAboutHandEdits returns the warning about the edits of people that a plan overwrites, or nothing. The files always
// win for generated Secrets.
func WarnAboutHandEdits(p *plan.Plan) plan.Findings {
	var edited []*plan.Object
	var refs []object.Ref
	managers := sets.New[string]()
	for _, o := range p.Objects {
		edits := slice.Filter(o.ListAllDifferences(), func(d plan.Difference) bool { return d.IsByHand && !d.LosesSecret })
		ref, isOverwritten := findEdited(o)
		if len(edits) == 0 || !isOverwritten || o.Strategy.Authoritative {
			continue
		}
		edited = append(edited, o)
		refs = append(refs, ref)
		for _, d := range edits {
			for _, a := range d.Authors {
				if p.Rules.IsByHand(a.Manager, a.Operation) {
					managers.Insert(strconv.Quote(a.Manager))
				}
			}
		}
	}
	if len(edited) == 0 {
		return nil
	}
	warning := plan.Warning(failon.Drift, "%s", describeHandEdits(refs, sets.List(managers))).About(refs...)
	warning.Sources = edited
	return plan.Findings{warning}
}

// findEdited returns the object whose edits an operation loses: the object itself, or the one that it succeeds.
func findEdited(o *plan.Object) (ref object.Ref, isOverwritten bool) {
	if o.Predecessor != nil && (o.Op == plan.OpCreate || o.Op == plan.OpNone) {
		return o.Predecessor.Ref, true
	}
	return o.Ref, o.Op.Writes()
}

func describeHandEdits(refs []object.Ref, managers []string) string {
	var names []string
	for _, ref := range refs {
		names = append(names, ref.Brief())
	}
	text := "the run overwrites changes made by hand to " + wording.List(names, maxNames) + ". To keep them, copy them into your files"
	if len(managers) == 0 {
		return text
	}
	return text + ". If a script writes as " + wording.List(managers, maxNames) + ", remove its name with the rule byHandManagers"
}

// WarnAboutSecretLosses returns a warning for each Secret in which a plan overwrites values that others have written.
func WarnAboutSecretLosses(p *plan.Plan) (warnings plan.Findings) {
	var secrets []*plan.Object
	keys := map[*plan.Object][]string{}
	for _, loss := range p.ListSecretLosses() {
		if keys[loss.Secret] == nil {
			secrets = append(secrets, loss.Secret)
		}
		keys[loss.Secret] = append(keys[loss.Secret], loss.Key)
	}
	for _, o := range secrets {
		warning := plan.Warning(failon.Drift,
			"the run overwrites %s in %s, which others have written and may exist nowhere else. To keep a live value, remove its key from your files",
			wording.List(keys[o], maxNames), o.Ref.Brief())
		warning.Sources = []*plan.Object{o}
		warnings.Add(warning.In(o.Manifest).About(o.Ref))
	}
	return warnings
}
