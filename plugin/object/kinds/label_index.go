package kinds

import "k8s.io/apimachinery/pkg/labels"

type labelPair struct{ key, value string }

// LabelIndex finds Pods by their labels, without a search through all of them. The zero value is empty.
type LabelIndex[T any] struct {
	all     []labeled[T]
	byLabel map[labelPair][]labeled[T]
}

type labeled[T any] struct {
	labels labels.Set
	item   T
}

// Add adds an item with its labels.
func (x *LabelIndex[T]) Add(set labels.Set, item T) {
	if x.byLabel == nil {
		x.byLabel = map[labelPair][]labeled[T]{}
	}
	entry := labeled[T]{set, item}
	x.all = append(x.all, entry)
	for key, value := range set {
		x.byLabel[labelPair{key, value}] = append(x.byLabel[labelPair{key, value}], entry)
	}
}

// Find returns the items that a selector matches, in the order in which they were added.
func (x *LabelIndex[T]) Find(selector labels.Selector) (found []T) {
	fewest := x.all
	requirements, _ := selector.Requirements()
	for _, r := range requirements {
		value, isExact := selector.RequiresExactMatch(r.Key())
		if isExact && len(x.byLabel[labelPair{r.Key(), value}]) < len(fewest) {
			fewest = x.byLabel[labelPair{r.Key(), value}]
		}
	}
	for _, entry := range fewest {
		if selector.Matches(entry.labels) {
			found = append(found, entry.item)
		}
	}
	return found
}

// Has reports whether any item has a label.
func (x *LabelIndex[T]) Has(key, value string) bool { return len(x.byLabel[labelPair{key, value}]) > 0 }
