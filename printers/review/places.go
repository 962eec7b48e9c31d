package review

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxJoinedPlaces is the length up to which the places of a change share one row.
const maxJoinedPlaces = 72

// places says where in their objects the occurrences of a change are.
type places struct {
	// label only has the places that all occurrences share.
	label   label
	entries []*entry
	// names has the other places of each entry, such as its containers.
	names [][]string
	// areContainers is set if only the containers differ.
	areContainers bool
}

func (r repetition) findPlaces() places {
	p := places{label: slices.Clone(r[0].item.label), areContainers: true}
	var varying []int
	for i, part := range p.label {
		if slices.ContainsFunc(r, func(c occurrence) bool { return c.item.label[i].text != part.text }) {
			varying = append(varying, i)
			p.label[i] = labelPart{text: part.general}
		}
	}
	var byEntry orderedGroups[*entry, string]
	for _, c := range r {
		var names []string
		for _, i := range varying {
			if part := c.item.label[i]; part.name != "" {
				names = append(names, part.name)
				p.areContainers = p.areContainers && part.isContainer
			}
		}
		byEntry.add(c.entry, strings.Join(names, "/"))
	}
	p.entries = byEntry.keys
	for _, names := range byEntry.groups {
		p.names = append(p.names, slice.Reject(removeRepeats(names), func(name string) bool { return name == "" }))
	}
	return p
}

// count returns the number of places that have a name, or are a whole object.
func (p places) count() int {
	n := 0
	for _, names := range p.names {
		n += max(len(names), 1)
	}
	return n
}

// describePlaces returns rows such as "in all but worker" or "in containers app, proxy". members are the objects of
// the entry that shows the change.
func (o layout) describePlaces(p places, members []*entry) []string {
	objects := o.newShortNamer(members)
	rows, namesAllObjects := p.describeNames(objects)
	if len(p.entries) < len(members) && !namesAllObjects {
		rows = slices.Insert(rows, 0, "in all but "+objects.list(subtract(members, p.entries)))
	}
	if joined := strings.Join(rows, "; "); rows != nil && len(joined) <= maxJoinedPlaces {
		return []string{joined}
	}
	return rows
}

// describeNames names the objects only if their places differ. The most frequent places come last, as "the others".
func (p places) describeNames(objects namer) (rows []string, namesAllObjects bool) {
	var alike orderedGroups[string, *entry]
	hasAllContainers := p.areContainers && len(p.entries) > 1
	for i, e := range p.entries {
		alike.add(p.joinNames(p.names[i]), e)
		hasAllContainers = hasAllContainers && (len(p.names[i]) == 0 || len(p.names[i]) == e.object.CountContainers())
	}
	switch {
	case len(alike.keys) == 1 && alike.keys[0] == "":
		return nil, false
	case hasAllContainers:
		return []string{"in all containers"}, false
	case len(alike.keys) == 1:
		return []string{"in " + alike.keys[0]}, false
	}
	var others []string
	largest := len(slices.MaxFunc(alike.groups, func(a, b []*entry) int { return len(a) - len(b) }))
	for i, entries := range alike.groups {
		if others == nil && len(entries) == largest && largest >= minSharers {
			others = []string{p.formatRow("the others", alike.keys[i])}
		} else {
			rows = append(rows, p.formatRow(objects.list(entries), alike.keys[i]))
		}
	}
	return append(rows, others...), others == nil
}

func (p places) formatRow(objects, names string) string {
	switch {
	case names == "" && p.areContainers:
		return "in the only container of " + objects
	case names == "":
		return "in " + objects
	case p.areContainers:
		return "in " + names + " of " + objects
	}
	return "in " + objects + ": " + names
}

func (p places) joinNames(names []string) string {
	switch {
	case len(names) == 0:
		return ""
	case !p.areContainers:
		return joinNames(names)
	case len(names) == 1:
		return "container " + names[0]
	}
	return "containers " + strings.Join(names, ", ")
}
