package planner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// A container may repeat a variable or a port. kubectl's client-side apply accepts that, but a
// server-side apply doesn't.

// repeatedItems drops the repeated variables and ports that have no effect.
type repeatedItems struct {
	// restoresAll also writes the repeats with an effect. The server refuses them otherwise.
	restoresAll bool
}

func (r repeatedItems) mustRestore(found []repeat) bool { return r.restoresAll && hasEffect(found) }

func hasEffect(found []repeat) bool { return len(removals(found)) < len(found) }

func (r repeatedItems) dropInNew(_ context.Context, s *subject) (objectDecision, error) {
	found := findRepeats(s.Ref, s.comparison.desired)
	if len(found) == 0 {
		return nil, nil
	}
	d := objectDecision{edit(removals(found), nil), reportRepeats(found)}
	if r.mustRestore(found) {
		d = append(d, restoreRepeats)
	}
	return d, nil
}

// dropInExisting leaves the repeats of the live object until the Pod template changes, because their removal would
// restart the Pods. Repeats with an effect stay there in any case.
func (r repeatedItems) dropInExisting(_ context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	inFiles := findRepeats(s.Ref, c.desired)
	inApplied := inFiles
	if c.basis != plan.BasisUnchanged {
		inApplied = findRepeats(s.Ref, c.applied)
	}
	switch {
	case len(inFiles)+len(inApplied) == 0:
		return nil, nil
	case r.mustRestore(inFiles):
		return objectDecision{sendRepeats, restoreRepeats}, nil
	case len(findRepeats(s.Ref, c.live)) == 0:
		return objectDecision{edit(removals(inFiles), removals(inApplied)), reportRepeats(inFiles)}, nil
	}
	changes := compare.NewIndex(compare.Bodies(c.desired, c.applied, c.live, c.schema, c.custom, nil).Findings)
	isSame := !changes.Touches(fields.Path(kinds.TemplatePath(s.Ref))) && !s.planner.WriteUnchanged
	if (len(inFiles) > 0 && isSame) || hasEffect(inFiles) {
		return objectDecision{sendRepeats}, nil
	}
	return objectDecision{edit(removals(inFiles), nil), reportRepeats(inFiles)}, nil
}

// repeat is an item of a list that has the key of another one.
type repeat struct {
	path fieldpath.Path
	// hasEffect is set if the container would run differently without the item.
	hasEffect bool
	text      string
}

// removals returns the edits that drop the repeats without an effect.
func removals(repeats []repeat) (out []fields.Edit) {
	for _, r := range repeats {
		if !r.hasEffect {
			out = append(out, fields.Edit{Path: r.path})
		}
	}
	return out
}

func findRepeats(ref object.Ref, body map[string]any) (out []repeat) {
	keys := kinds.TemplatePath(ref)
	pod := fields.MapAt(fields.MapAt(body, keys...), "spec")
	if pod == nil || !kinds.IsBuiltIn(ref.Group) {
		return nil
	}
	for _, list := range []string{"initContainers", "containers"} {
		for at, container := range itemsAt(pod, list) {
			add := func(key, what string) func(int, bool) {
				return func(i int, hasEffect bool) {
					path := append(fields.Path(keys), fieldpath.MakePathOrDie("spec", list, at, key, i)...)
					item, _ := fields.Lookup(body, path).V.(map[string]any)
					name := item["name"]
					if key == "ports" {
						name = item["containerPort"]
					}
					out = append(out, repeat{path, hasEffect, fmt.Sprintf("container %v repeats %s %v",
						container["name"], what, name)})
				}
			}
			eachRepeatedVariable(itemsAt(container, "env"), add("env", "variable"))
			eachRepeatedPort(itemsAt(container, "ports"), add("ports", "port"))
		}
	}
	return out
}

// itemsAt returns the items of a list at their positions, or nil if one of them isn't a mapping.
func itemsAt(m map[string]any, key string) []map[string]any {
	items := fields.MapsAt(m, key)
	list, _ := m[key].([]any)
	if len(items) != len(list) {
		return nil
	}
	return items
}

// eachRepeatedVariable visits the variables that a later one overrides. Such a variable has an effect
// if a value refers to it before that.
func eachRepeatedVariable(env []map[string]any, visit func(i int, hasEffect bool)) {
	previous := make(map[string]int, len(env))
	for i, variable := range env {
		name := fields.TextAt(variable, "name")
		if at, isRepeated := previous[name]; isRepeated {
			refers := func(v map[string]any) bool { return strings.Contains(fields.TextAt(v, "value"), "$("+name+")") }
			visit(at, slices.ContainsFunc(env[at+1:i+1], refers))
		}
		previous[name] = i
	}
}

// eachRepeatedPort visits all ports of a number and protocol but one. A port with a field of its own has
// an effect: a Service or a probe may use its name.
func eachRepeatedPort(ports []map[string]any, visit func(i int, hasEffect bool)) {
	kept := map[string]int{}
	for i, port := range ports {
		number, _ := object.NumberText(port["containerPort"])
		key := number + cmp.Or(fields.TextAt(port, "protocol"), "TCP")
		at, isRepeated := kept[key]
		switch {
		case !isRepeated:
		case !coversPort(port, ports[at]) && coversPort(ports[at], port):
			visit(i, false)
			continue
		default:
			visit(at, !coversPort(port, ports[at]))
		}
		kept[key] = i
	}
}

// coversPort reports whether port a has all fields of port b.
func coversPort(a, b map[string]any) bool {
	for key, value := range b {
		if key != "protocol" && !object.Equal(value, a[key]) {
			return false
		}
	}
	return true
}
