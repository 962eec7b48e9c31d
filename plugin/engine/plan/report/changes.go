package report

import (
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Change is one changed field of an object, as a reviewer reads it. Unlike a plan.Difference, an
// item that is inserted into a list without keys is one change.
type Change struct {
	Path          Path
	Before, After fields.Value
	// Reordered is set if the values are the names of the items of a list.
	Reordered bool
	// ItemKey is set if the values are the old and the new key of an item. It is their field, such as name or port. Path
	// has the new key.
	ItemKey string
	// IsPermission is set if the only value is a sentence with permissions that a role gains or loses.
	IsPermission bool
	// IsCovered is set for permissions that a wider rule on the other side has, so the role neither gains nor loses them.
	IsCovered bool
	Position  Position
	// Difference is the most urgent difference that the change shows. It is empty if the plan has
	// none for the field.
	Difference plan.Difference
}

// Path is the path of a change.
type Path []Step

// Step is the key of a mapping, or an item of a list.
type Step struct {
	Name string
	// IsItem is set for an item of a list. ByPosition is set if its name is an index.
	IsItem, ByPosition bool
	// Title tells people which item an index means, such as the name of an alert, or the flag before a word. It may be empty.
	Title string
	// IsFlag is set for a flag of a command line. If only its value changes, Title is the flag.
	IsFlag bool
	// IsAlone is set for the only item of a list.
	IsAlone bool
}

func (p Path) with(s Step) Path { return append(slices.Clip(p), s) }

func position(i int) Step { return Step{Name: strconv.Itoa(i), IsItem: true, ByPosition: true} }

// stable returns the path up to its first index. An inserted item changes all later indexes.
func (p Path) stable() Path {
	i := slices.IndexFunc(p, func(s Step) bool { return s.ByPosition })
	if i >= 0 {
		return p[:i]
	}
	return p
}

// usualIDSize keeps most IDs on the stack while they are built.
const usualIDSize = 128

// id is the same for equal paths.
func (p Path) id() string {
	text := make([]byte, 0, usualIDSize)
	for _, s := range p {
		text = strconv.AppendBool(strconv.AppendInt(text, int64(len(s.Name)), 10), s.IsItem)
		text = append(text, s.Name...)
	}
	return string(text)
}

// Changes splits Before and After into changed fields, and gives each field its difference. A
// difference that Before and After don't show is a change of its own.
func (o Object) Changes() []Change {
	w := walker{
		isRole:       o.IsRole(),
		isDefinition: o.IsDefinition(),
		isCustom:     !kinds.IsBuiltIn(schema.FromAPIVersionAndKind(o.APIVersion, o.Kind).Group),
		contested:    map[string]bool{},
	}
	namer := pathNamer{lists: map[[2]*any]namedLists{}}
	paths := make([]Path, len(o.Differences))
	for i, d := range o.Differences {
		paths[i] = namer.name(d.At, o.Before, o.After)
		if d.IsForeign() || d.Added {
			w.contest(paths[i])
		}
	}
	var out, unshown []Change
	if o.Before != nil && o.After != nil {
		out = w.walkMaps(nil, o.Before, o.After)
	}
	if len(o.Differences) == 0 {
		return out
	}
	index := newChangeIndex(out)
	for i, d := range o.Differences {
		if !index.assign(paths[i], d) {
			unshown = append(unshown, Change{
				Path:       paths[i],
				Before:     fields.Value{V: d.Live, OK: d.HasLive},
				After:      fields.Value{V: d.Desired, OK: d.HasDesired},
				Difference: d,
			})
		}
	}
	return append(out, unshown...)
}

// changeIndex finds the changes that show a difference.
type changeIndex struct {
	// at has the changes by their stable path, and below by each beginning of it.
	at, below map[string][]*Change
	// assigned has the verdicts that were given to all changes around a stable path. All differences
	// in a list without keys have the same stable path.
	assigned map[assignment]bool
}

type assignment struct {
	path    string
	verdict plan.FieldVerdict
}

func newChangeIndex(changes []Change) *changeIndex {
	x := &changeIndex{at: make(map[string][]*Change, len(changes)), below: map[string][]*Change{}, assigned: map[assignment]bool{}}
	for i := range changes {
		c := &changes[i]
		path := c.Path.stable()
		id := path.id()
		x.at[id] = append(x.at[id], c)
		for n := range path {
			parent := path[:n].id()
			x.below[parent] = append(x.below[parent], c)
		}
		if c.ItemKey != "" { // the plan removes the item with the old name
			old := c.Path[:len(c.Path)-1].with(Step{Name: fmt.Sprint(c.Before.V), IsItem: true}).stable()
			x.at[old.id()] = append(x.at[old.id()], c)
		}
	}
	return x
}

// assign gives a difference to the changes that show it, unless they have a more urgent one. It
// returns false if no change shows it.
func (x *changeIndex) assign(path Path, d plan.Difference) bool {
	stable := path.stable()
	done := assignment{stable.id(), d.Verdict}
	if x.assigned[done] {
		return true
	}
	related := x.at[done.path]
	if len(stable) < len(path) || len(related) == 0 || related[0].ItemKey != "" {
		related = slices.Concat(related, x.below[done.path], x.above(stable))
		x.assigned[done] = len(related) > 0 && len(stable) < len(path)
	}
	for _, c := range related {
		if urgency(d.Verdict) > urgency(c.Difference.Verdict) {
			c.Difference = d
		}
	}
	return len(related) > 0
}

// above returns the changes of the parents of a path, except their order.
func (x *changeIndex) above(path Path) []*Change {
	var out []*Change
	for n := range path {
		for _, c := range x.at[path[:n].id()] {
			if !c.Reordered {
				out = append(out, c)
			}
		}
	}
	return out
}

// urgency decides which verdict a change shows if it has several.
func urgency(v plan.FieldVerdict) int {
	return slices.Index([]plan.FieldVerdict{
		plan.VerdictServer, plan.VerdictRelease, plan.VerdictRemove, plan.VerdictChange, plan.VerdictDrift, plan.VerdictConflict, plan.VerdictImmutable,
	}, v)
}

// IsRoutine reports whether a change is neither drift nor a conflict, and has no hidden value.
func (c Change) IsRoutine() bool {
	return urgency(c.Difference.Verdict) < urgency(plan.VerdictDrift) && !c.IsMasked()
}

// IsMasked reports whether a value has a hidden part. Such changes may look equal although they differ.
func (c Change) IsMasked() bool { return mask.HasPlaceholder(fmt.Sprint(c.Before.V, c.After.V)) }

// IsRenaming reports whether an item gets another name of its own. The name of a subject or of a port means another thing.
func (c Change) IsRenaming() bool {
	lists := []string{"containers", "initContainers", "env", "volumes"}
	return c.ItemKey == "name" && len(c.Path) > 1 && slices.Contains(lists, c.Path[len(c.Path)-2].Name)
}
