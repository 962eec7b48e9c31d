package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// The server may refuse a change because of a field outside the files and the last apply. For
// example, the default strategy.rollingUpdate is invalid with type: Recreate. A new object wouldn't
// have that field. The change removes such a field if the server names it as the cause and no other
// manager owns it.

// obstacle is a live field that the server refuses together with the desired values.
type obstacle struct {
	path    fieldpath.Path
	verdict Verdict
	because string
}

// obstacleAt returns the obstacle at, above or below a path.
func (e evidence) obstacleAt(p fieldpath.Path) *obstacle {
	for i, in := range e.obstacles {
		if fields.Related(in.path, p) {
			return &e.obstacles[i]
		}
	}
	return nil
}

const (
	becauseDefault   = "the server refuses this field together with the new values. It was a default that a new object would not have"
	becauseDisplaced = "this element replaced an applied element, and the server refuses to have both"
)

// retryWithoutObstacles retries the dry-run without the obstacles. If that fails too, it returns the first
// refusal, which is the one about the user's change.
func (p Planner) retryWithoutObstacles(ctx context.Context, o *Object, e *evidence, body map[string]any, refusal error) (map[string]any, error) {
	if !apierrors.IsInvalid(refusal) || refusedByRule(refusal) {
		return nil, refusal
	}
	before := o.Patch
	at := blamed{body: body, causes: causesOf(refusal)}
	for _, find := range []func() []obstacle{
		func() []obstacle { return leftoverDefaults(*e, body, o.Send, p.asNew(ctx, o, *e), at) },
		func() []obstacle { return displacedElements(*e, body, at) },
	} {
		found := find()
		if len(found) == 0 {
			continue
		}
		e.obstacles = append(e.obstacles, found...)
		for _, f := range found {
			body = fields.Remove(body, f.path)
		}
		result, err := p.dryRunPatch(ctx, o, *e, body)
		if err == nil || apierrors.IsConflict(err) || ctx.Err() != nil {
			return result, err
		}
	}
	o.Patch, e.obstacles = before, nil
	return nil, refusal
}

// asNew returns the result of a dry-run that creates the desired object, or nil on failure. Some
// kinds, such as CustomResourceDefinitions, don't allow another name. It then dry-runs a patch that
// replaces the live content with the desired content.
func (p Planner) asNew(ctx context.Context, o *Object, e evidence) map[string]any {
	if answer, err := p.dryRunCreate(ctx, o, withName(o.Send, probeName)); err == nil {
		return answer.Object
	}
	alone := fields.Copy(o.Send)
	alone["metadata"] = o.Live["metadata"]
	if status, ok := o.Live["status"]; ok {
		alone["status"] = status
	}
	answer, err := p.dryRunPatch(ctx, o, e, alone)
	if err != nil {
		return nil
	}
	return answer
}

// leftoverDefaults finds the fields that a new object would not have, in mappings where
// the change sets or removes another key. Elements of lists and metadata are never defaults.
func leftoverDefaults(e evidence, body, send, asNew map[string]any, at blamed) []obstacle {
	if asNew == nil {
		return nil
	}
	theirs := e.ownership.Theirs()
	var out []obstacle
	for _, mapping := range changedMappings(e, body) {
		inside, _ := fields.Lookup(body, mapping).V.(map[string]any)
		if !at.mapping(mapping) {
			continue
		}
		for _, k := range fields.SortedKeys(inside) {
			p := append(mapping[:len(mapping):len(mapping)], fields.Name(k))
			if fields.Lookup(asNew, p).OK || fields.Lookup(send, p).OK || compare.Holds(theirs, p) {
				continue
			}
			out = append(out, obstacle{path: p, verdict: VerdictRemove, because: becauseDefault})
		}
	}
	return out
}

// changedMappings lists the mappings of the live object that get or lose a key or get
// another value.
func changedMappings(e evidence, body map[string]any) []fieldpath.Path {
	var out []fieldpath.Path
	for _, f := range compare.Exact(withoutMarks(comparable(body), e.marks), e.live, e.schema, e.custom).Findings {
		last := len(f.Path) - 1
		if last < 1 || f.Order || f.Path[last].FieldName == nil || *f.Path[0].FieldName == "metadata" {
			continue
		}
		if parent := f.Path[:last]; !slices.ContainsFunc(out, parent.Equals) {
			out = append(out, parent)
		}
	}
	return out
}

// displacedElements finds list elements that replaced an applied element. For example, a Service
// port changed from 80 to 81 is a new element, and the server refuses two unnamed ports. It also
// finds applied elements that were removed from the files and that another manager now owns.
func displacedElements(e evidence, body map[string]any, at blamed) []obstacle {
	var out []obstacle
	eachKeyedList(e.schema, body, nil, func(list fieldpath.Path, elements []fieldpath.Path) {
		if !at.mapping(list) {
			return
		}
		missing := slices.ContainsFunc(elementsOf(e.schema, e.applied, list), func(p fieldpath.Path) bool { return !fields.Lookup(e.live, p).OK })
		for _, p := range elements {
			applied := fields.Lookup(e.applied, p).OK
			switch {
			case fields.Lookup(e.desired, p).OK:
			case applied:
				out = append(out, obstacle{path: p, verdict: VerdictRemove, because: becauseDisplaced})
			case missing:
				out = append(out, obstacle{path: p, verdict: VerdictDrift, because: becauseDisplaced})
			}
		}
	})
	return out
}

// eachKeyedList visits the lists of a value whose elements have keys.
func eachKeyedList(s *cluster.Schema, v any, at fieldpath.Path, visit func(list fieldpath.Path, elements []fieldpath.Path)) {
	switch t := v.(type) {
	case map[string]any:
		for _, k := range fields.SortedKeys(t) {
			eachKeyedList(s.Field(k), t[k], append(at[:len(at):len(at)], fields.Name(k)), visit)
		}
	case []any:
		if s.ListType() != cluster.ListMap {
			return
		}
		elements := pathsOfElements(s, t, at)
		visit(at, elements)
		for i, p := range elements {
			eachKeyedList(s.Item(), t[i], p, visit)
		}
	}
}

func elementsOf(s *cluster.Schema, body map[string]any, list fieldpath.Path) []fieldpath.Path {
	elements, _ := fields.Lookup(body, list).V.([]any)
	return pathsOfElements(fields.SchemaAt(s, list), elements, list)
}

func pathsOfElements(s *cluster.Schema, list []any, at fieldpath.Path) []fieldpath.Path {
	index, ok := fields.IndexByKey(s, list)
	if !ok {
		return nil
	}
	var out []fieldpath.Path
	for _, item := range index.Items {
		out = append(out, append(at[:len(at):len(at)], fieldpath.PathElement{Key: &item.Fields}))
	}
	return out
}

// blamed matches the causes of a refusal to the parts of a body.
type blamed struct {
	body   map[string]any
	causes []metav1.StatusCause
}

// mapping reports whether a cause names a map or list, a direct child or a parent. A refusal
// without causes matches every path.
func (b blamed) mapping(p fieldpath.Path) bool {
	at := serverPath(b.body, p)
	around := func(field string) bool {
		return at == field || strings.HasPrefix(at, field+".") || strings.HasPrefix(at, field+"[")
	}
	return len(b.causes) == 0 || slices.ContainsFunc(b.causes, func(c metav1.StatusCause) bool {
		return WholeObject(c.Field) || around(c.Field) || strings.HasPrefix(c.Field, at+".") && !strings.ContainsAny(c.Field[len(at)+1:], ".[") ||
			strings.HasPrefix(c.Field, at+"[")
	})
}

// serverPath writes a path as the server's messages do: spec.containers[0].env.
func serverPath(body map[string]any, p fieldpath.Path) string {
	out, at := "", fields.Map(body)
	for _, e := range p {
		if e.FieldName != nil {
			out += "." + *e.FieldName
		} else if list, ok := at.V.([]any); ok {
			out += fmt.Sprintf("[%d]", fields.IndexOf(list, e))
		}
		at = fields.Step(at, e)
	}
	return strings.TrimPrefix(out, ".")
}
