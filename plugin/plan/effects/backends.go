package effects

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"
)

type label struct{ key, value string }

// backends are Pods by each of their labels, in the order in which they were added.
type backends map[label][]backend

func newBackends(all ...backend) backends {
	index := backends{}
	for _, b := range all {
		for key, value := range b.labels {
			index[label{key, value}] = append(index[label{key, value}], b)
		}
	}
	return index
}

// find returns the Pods that a selector matches. An empty selector matches none.
func (index backends) find(selector labels.Set) []backend {
	var fewest []backend
	for key, value := range selector {
		having := index[label{key, value}]
		if len(having) == 0 {
			return nil
		}
		if fewest == nil || len(having) < len(fewest) {
			fewest = having
		}
	}
	return slices.DeleteFunc(slices.Clone(fewest), func(b backend) bool { return !b.matches(selector) })
}
