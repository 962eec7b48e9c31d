package plan

import (
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

var hpaKind = schema.GroupKind{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}

// covered reports whether the list has a finding at or above the path.
func covered(list []compare.Finding, p fieldpath.Path) bool {
	for _, f := range list {
		if len(f.Path) <= len(p) && fields.Related(f.Path, p) {
			return true
		}
	}
	return false
}
