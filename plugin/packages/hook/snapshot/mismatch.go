package snapshot

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Mismatch is the reason why a binding doesn't select an object.
type Mismatch struct {
	Ref object.Ref
	// Selectors has the requirements that the object fails, such as "labelSelector peer=yes". They
	// quote only the binding, because values of the object may be secret.
	Selectors []string
	// Distance is lowest for an object that the author has probably meant.
	Distance int
}

// FindMismatch checks an object against each requirement on its name, labels and fields.
func FindMismatch(k *binding.Kubernetes, body map[string]any) Mismatch {
	m := Mismatch{Ref: object.RefOf(body)}
	if len(k.Names) > 0 && !slices.Contains(k.Names, m.Ref.Name) {
		m.add("nameSelector "+strings.Join(k.Names, ", "), isSimilar(m.Ref.Name, k.Names))
	}
	set := labelsOf(body)
	requirements, _ := k.Labels.Requirements()
	for _, requirement := range requirements {
		if !requirement.Matches(set) {
			m.add("labelSelector "+requirement.String(), isSimilar(requirement.Key(), slices.Collect(maps.Keys(set))))
		}
	}
	for _, requirement := range k.Fields {
		if !matchesField(requirement, body) {
			m.add("fieldSelector "+requirement.String(), true)
		}
	}
	return m
}

func (m *Mismatch) add(selector string, isNear bool) {
	m.Selectors = append(m.Selectors, selector)
	m.Distance++
	if !isNear {
		m.Distance++
	}
}

// isSimilar reports whether a word differs from another one at most by a prefix or a typing mistake.
func isSimilar(word string, others []string) bool {
	for _, other := range others {
		if strings.HasSuffix(word, other) || strings.HasSuffix(other, word) {
			return true
		}
	}
	return wording.Near(word, others) != ""
}
