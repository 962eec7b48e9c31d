package rules

import (
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ignoredAnnotation matches the annotations with which other tools decide when they apply an object. The hooks
// of a chart are no objects of a manifest, so Helm's annotation only matches elsewhere.
var ignoredAnnotation = regexp.MustCompile(`^(helm\.sh/hook|argocd\.argoproj\.io/(hook|sync-wave)|config\.kubernetes\.io/depends-on|` +
	`kluctl\.io/(hook|barrier)|werf\.io/(weight|deploy-on|(deploy|delete)-dependency-.+)|.+\.external-dependency\.werf\.io(/resource)?)$`)

// maxIgnoredNames limits the annotations and the objects in the warning.
const maxIgnoredNames = 3

// DescribeIgnored returns one warning for all hook and order annotations that the plugin doesn't obey, or none.
func DescribeIgnored(objects []object.Object) []object.Mistake {
	keys := sets.New[string]()
	var refs []object.Ref
	for _, o := range objects {
		isNamed := false
		for key := range fields.MapAt(o.Body, "metadata", "annotations") {
			if ignoredAnnotation.MatchString(key) {
				keys.Insert(key)
				isNamed = true
			}
		}
		if isNamed {
			refs = append(refs, o.Ref())
		}
	}
	if len(refs) == 0 {
		return nil
	}
	text := fmt.Sprintf("these hook and order annotations are ignored: %s. The plugin applies %s like any other object. "+
		"For an order, use dependsOn or kapp's change rules. For a hook, use a chart",
		wording.List(sets.List(keys), maxIgnoredNames), wording.List(refs, maxIgnoredNames))
	return []object.Mistake{{Text: text, Objects: refs}}
}
