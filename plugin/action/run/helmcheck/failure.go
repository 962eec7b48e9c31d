package helmcheck

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the objects in one message.
const maxNames = 3

// Failure is one reason why Helm fails.
type Failure struct {
	// Object is zero if the failure concerns the whole release.
	Object object.Ref
	// Cause is a clause. Remedy and FlagRemedy are sentences that may be empty. FlagRemedy names a flag of Helm.
	Cause, Remedy, FlagRemedy string
	// Unless is empty if the failure is certain. Otherwise it begins with "unless".
	Unless string
}

// Describe returns one finding for all objects with the same failure. controller is that of the release, and may be zero.
func Describe(failures []Failure, controller helm.Controller) (findings plan.Findings) {
	var distinct []Failure
	objects := map[Failure][]object.Ref{}
	for _, f := range failures {
		ref := f.Object
		f.Object = object.Ref{}
		if !slices.Contains(distinct, f) {
			distinct = append(distinct, f)
		}
		if ref.Name != "" && !slices.Contains(objects[f], ref) {
			objects[f] = append(objects[f], ref)
		}
	}
	for _, f := range distinct {
		findings.Add(f.describe(objects[f], controller).About(objects[f]...))
	}
	return findings
}

func (f Failure) describe(objects []object.Ref, controller helm.Controller) plan.Finding {
	place := ""
	if len(objects) > 0 {
		place = " at " + wording.List(listBriefly(objects), maxNames)
	}
	if controller.Exists {
		f.Unless = cmp.Or(f.Unless, "unless the settings of "+controller.String()+" prevent that")
		f.FlagRemedy = ""
	}
	text := f.Cause
	for _, sentence := range []string{f.Remedy, f.FlagRemedy} {
		if sentence != "" {
			text += ". " + sentence
		}
	}
	if f.Unless != "" {
		return plan.Caution(failon.TypeHelmFailure, "Helm may fail%s, %s: %s", place, f.Unless, text)
	}
	return plan.Warning(failon.TypeHelmFailure, "Helm fails%s: %s", place, text)
}

// DescribeUnchecked reports a question that a read couldn't answer.
func DescribeUnchecked(question string, readErr error) plan.Finding {
	f := plan.NotChecked(failon.TypeHelmFailure, "not checked: %s: %v", question, readErr)
	f.HasFailed = cluster.IsFailedRead(readErr)
	return f
}

func listBriefly(objects []object.Ref) (names []string) {
	for _, ref := range objects {
		names = append(names, ref.Brief())
	}
	return names
}
