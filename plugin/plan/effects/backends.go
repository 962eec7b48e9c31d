package effects

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// backends are Pods by their labels.
type backends struct{ index kinds.LabelIndex[backend] }

func newBackends(all ...backend) (b backends) {
	for _, one := range all {
		b.index.Add(one.labels, one)
	}
	return b
}

// find returns the Pods that the selector of a Service matches. An empty one matches none.
func (b backends) find(selector labels.Set) []backend {
	if len(selector) == 0 {
		return nil
	}
	return b.index.Find(labels.SelectorFromValidatedSet(selector))
}
