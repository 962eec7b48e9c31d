package review

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// minContainerItems is the number of changes from which their container is named once, above them.
const minContainerItems = 3

// section identifies the places of an item. It is empty for an item that needs none.
func (it item) section() string { return strings.Join(it.where, "\n") }

// sortBySection puts lost fields first. Items with the same places come last, so that a heading names these once.
func sortBySection(items []item) []item {
	moveContainersToSections(items)
	isLost := func(it item) bool { return it.isLostField }
	rest := slice.Reject(items, isLost)
	var sections orderedGroups[string, item]
	for _, it := range rest {
		sections.add(it.section(), it)
	}
	var headed []item
	for i, section := range sections.groups {
		if sections.keys[i] != "" && len(section) > 1 {
			headed = append(headed, section...)
		}
	}
	for i := range headed {
		headed[i].hasHeading = true
	}
	plain := slice.Filter(rest, func(it item) bool { return it.where == nil || len(sections.find(it.section())) == 1 })
	return slices.Concat(slice.Filter(items, isLost), plain, headed)
}

// moveContainersToSections takes a container out of the labels if it has many changes.
func moveContainersToSections(items []item) {
	var byContainer orderedGroups[string, *item]
	for i, it := range items {
		if it.isField() && it.where == nil && it.label[0].isContainer && it.label[0].name != "" {
			byContainer.add(it.label[0].name, &items[i])
		}
	}
	for i, changes := range byContainer.groups {
		if len(changes) < minContainerItems {
			continue
		}
		for _, it := range changes {
			it.label = it.label[1:]
			it.where = []string{"in container " + byContainer.keys[i]}
		}
	}
}
