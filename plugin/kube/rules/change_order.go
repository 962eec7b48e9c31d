package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// ChangeGroup is a group of changes that are either all deletions or all writes.
type ChangeGroup struct {
	Name     string
	deleting bool
}

// Relation orders the change of one object before or after the changes of a group.
type Relation struct {
	Object int
	Group  ChangeGroup
	Before bool
	// Optional relations are left out if they would create a cycle. Those of a higher weight
	// are kept first.
	Optional bool
	Weight   int
	// Default relations come from the default rules. The user's rules have precedence.
	Default bool
	// Ready relations wait until the earlier objects are ready, or deleted. For the others it
	// is enough that the objects were written.
	Ready bool
	// Why names the rule, for messages.
	Why string
}

// ChangeOrder is the result of kapp's groups and rules for a run.
type ChangeOrder struct {
	// Members has the indexes of the objects in each group, in order and without duplicates.
	Members   map[ChangeGroup][]int
	Relations []Relation
	// Warnings has a mistake for each rule that has no effect in this run.
	Warnings []object.Mistake
}

// ChangeOrderOf applies the groups and rules of all objects of a run. They are in annotations and
// in the bindings of the configuration. The error lists every invalid rule of every object.
func ChangeOrderOf(c *Config, changes []Change) (ChangeOrder, error) {
	r := changeReader{
		config:         c,
		order:          ChangeOrder{Members: map[ChangeGroup][]int{}},
		names:          map[string]bool{},
		warningIndexes: map[string]int{},
	}
	if c == nil {
		r.config = &Config{}
	}
	var all []changeWithValues
	for _, o := range changes {
		all = append(all, changeWithValues{Change: o, subject: newSubject(o.Body), values: placeholders(o.Body)})
	}
	for _, o := range all {
		r.groups(o)
	}
	for _, o := range all {
		r.rules(o)
	}
	if len(r.faults) > 0 {
		return ChangeOrder{}, fmt.Errorf("order of changes: %s", strings.Join(r.faults, "; "))
	}
	slices.SortStableFunc(r.order.Relations, func(a, b Relation) int { return b.Weight - a.Weight })
	return r.order, nil
}

// Change is the operation of a run on one object.
type Change struct {
	// Object is the index of the object in the run.
	Object int
	Ref    object.Ref
	// Body is the desired object, or the live one if it will be deleted.
	Body     map[string]any
	Deleting bool
}

// changeWithValues is a change with the values that rules need.
type changeWithValues struct {
	Change
	subject *subject
	// values has the values of the placeholders.
	values map[string]string
}

type changeReader struct {
	config *Config
	order  ChangeOrder
	// names has the names of all groups that have members.
	names          map[string]bool
	warningIndexes map[string]int
	faults         []string
}

func (r *changeReader) fault(o changeWithValues, place string, err error) {
	r.faults = append(r.faults, fmt.Sprintf("%s: %s: %s", o.Ref, place, err))
}

// groups adds an object to its groups.
func (r *changeReader) groups(o changeWithValues) {
	for _, a := range annotationsAt(o.subject.body, KappChangeGroup) {
		name := a.text
		err := CheckGroupName(a.text)
		if err == nil {
			name, err = ExpandGroupName(a.text, o.values)
		}
		if err != nil {
			r.fault(o, "annotation "+a.key, err)
			continue
		}
		r.join(o, name)
	}
	for _, binding := range r.config.ChangeGroupBindings {
		if !o.subject.matchesAny(binding.Matchers) {
			continue
		}
		name, err := ExpandGroupName(binding.Name, o.values)
		if err != nil {
			r.bindingFault(o, binding.At, err)
			continue
		}
		r.join(o, name)
	}
}

// bindingFault reports a placeholder without a value. It ignores an object that will be deleted,
// since only its name may be known.
func (r *changeReader) bindingFault(o changeWithValues, at Place, err error) {
	if !o.Deleting {
		r.fault(o, at.String(), err)
	}
}

func (r *changeReader) join(o changeWithValues, name string) {
	group := ChangeGroup{Name: name, deleting: o.Deleting}
	r.names[name] = true
	members := r.order.Members[group]
	n := len(members)
	if n == 0 || members[n-1] != o.Object {
		r.order.Members[group] = append(members, o.Object)
	}
}

// rules adds the relations between an object and the groups that its rules name.
func (r *changeReader) rules(o changeWithValues) {
	for _, a := range annotationsAt(o.subject.body, KappChangeRule) {
		rule, err := ParseChangeRule(a.text)
		if err == nil {
			rule.Group, err = ExpandGroupName(rule.Group, o.values)
		}
		if err != nil {
			r.fault(o, "annotation "+a.key, err)
			continue
		}
		r.relate(o, rule, Relation{Why: a.key}, o.Ref.String()+": annotation "+a.key)
	}
	for weight, binding := range r.config.ChangeRuleBindings {
		if !o.subject.matchesAny(binding.Matchers) {
			continue
		}
		for _, rule := range binding.Rules {
			group, err := ExpandGroupName(rule.Group, o.values)
			if err != nil {
				r.bindingFault(o, binding.At, err)
				continue
			}
			rule.Group = group
			place := binding.At.String()
			why := binding.At.String()
			if binding.At.Default() {
				place = ""
				why = "default rule " + binding.At.Rule
			}
			relation := Relation{
				Optional: binding.IgnoreIfCyclical,
				Weight:   weight + 1,
				Default:  binding.At.Default(),
				Why:      why,
			}
			r.relate(o, rule, relation, place)
		}
	}
}

// relate adds a relation if the rule applies to this kind of change. place is the start of a
// warning. If it is empty, relate doesn't warn.
func (r *changeReader) relate(o changeWithValues, rule ChangeRule, rel Relation, place string) {
	if !r.names[rule.Group] {
		r.warn(o.Ref, place, rule, "no object is in that group")
		return
	}
	if rule.Deleting != o.Deleting {
		return
	}
	if rule.Deleting != rule.GroupDeleting {
		if rule.Deleting == rule.Before {
			r.warn(o.Ref, place, rule, "the rule has no effect: deletions come last")
		}
		return // a run always deletes last
	}
	rel.Object = o.Object
	rel.Before = rule.Before
	rel.Ready = !rel.Default || rule.Deleting
	rel.Group = ChangeGroup{Name: rule.Group, deleting: rule.GroupDeleting}
	rel.Why = fmt.Sprintf("%s (%s)", rule, rel.Why)
	r.order.Relations = append(r.order.Relations, rel)
}

// warn adds a warning, once for each rule.
func (r *changeReader) warn(ref object.Ref, place string, rule ChangeRule, text string) {
	if place == "" {
		return
	}
	line := fmt.Sprintf("%s: %q: %s", place, rule, text)
	i, isKnown := r.warningIndexes[line]
	if !isKnown {
		i = len(r.order.Warnings)
		r.warningIndexes[line] = i
		r.order.Warnings = append(r.order.Warnings, object.Mistake{Text: line})
	}
	r.order.Warnings[i].Objects = append(r.order.Warnings[i].Objects, ref)
}

// numbered is an annotation with its key, which may have a suffix: KEY, KEY.a or KEY.b.
type numbered struct{ key, text string }

// annotationsAt returns an annotation with all its suffixes, sorted by key.
func annotationsAt(body map[string]any, key string) []numbered {
	annotations := fields.MapAt(body, "metadata", "annotations")
	var out []numbered
	for _, k := range slices.Sorted(maps.Keys(annotations)) {
		text, ok := annotations[k].(string)
		if ok && (k == key || strings.HasPrefix(k, key+".")) {
			out = append(out, numbered{k, text})
		}
	}
	return out
}
