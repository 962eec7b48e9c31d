package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// The server may refuse a change because of a field outside the files and the last apply. For
// example, the default strategy.rollingUpdate is invalid with type: Recreate. A new object wouldn't
// have that field. The change removes such a field if the server names it as the cause and no other
// manager owns it. For fields of other managers, see obstacles_edited.go.

// obstacle is a live field that the server refuses together with the desired values.
type obstacle struct {
	path    fieldpath.Path
	verdict plan.FieldVerdict
	because string
}

// obstacleAt returns the obstacle at, above or below a path.
func (c *comparison) obstacleAt(p fieldpath.Path) *obstacle {
	for i, in := range c.obstacles {
		if fields.AreRelated(in.path, p) {
			return &c.obstacles[i]
		}
	}
	return nil
}

const (
	becauseDefault   = "the server refuses this field together with the new values. It was a default that a new object would not have"
	becauseDisplaced = "this element replaced an applied element, and the server refuses to have both"
)

// retryWithoutObstacles retries the dry-run without the obstacles. If that fails too, it returns
// the first refusal, which is the one about the user's change.
func retryWithoutObstacles(ctx context.Context, s *subject, refusalErr error) (map[string]any, error) {
	if !apierrors.IsInvalid(refusalErr) || apierror.IsAdmissionDenied(refusalErr) {
		return nil, refusalErr
	}
	c := s.comparison
	before := s.Request.Patch
	body := newUpdate(s).Merge()
	at := causeMatcher{body: body, causes: apierror.Causes(refusalErr)}
	for _, find := range []func() []obstacle{
		func() []obstacle { return findLeftoverDefaults(c, body, s.Request.Send, previewAsNew(ctx, s), at) },
		func() []obstacle { return findDisplacedElements(c, body, at) },
	} {
		found := find()
		if len(found) == 0 {
			continue
		}
		c.obstacles = append(c.obstacles, found...)
		for _, f := range found {
			body = fields.Remove(body, f.path)
		}
		result, err := dryRunPatch(ctx, s, body)
		if err == nil || apierrors.IsConflict(err) || ctx.Err() != nil {
			return result, err
		}
	}
	found := findDisplacingFields(c, body, at)
	if len(found) > 0 {
		result, err := removeFewest(ctx, s, body, found)
		if !apierrors.IsInvalid(err) {
			return result, err
		}
	}
	s.Request.Patch = before
	c.obstacles = nil
	return nil, refusalErr
}

// previewAsNew returns the result of a dry-run that creates the desired object, or nil on failure.
// Some kinds, such as CustomResourceDefinitions, don't allow another name. It then dry-runs a patch
// that replaces the live content with the desired content.
func previewAsNew(ctx context.Context, s *subject) map[string]any {
	if answer, err := dryRunAsNew(ctx, s, s.Request.Send); err == nil {
		return answer.Object
	}
	alone := fields.Copy(s.Request.Send)
	alone["metadata"] = s.Live["metadata"]
	copyStatus(alone, s.Live)
	answer, err := dryRunPatch(ctx, s, alone)
	if err != nil {
		return nil
	}
	return answer
}

// findLeftoverDefaults finds the fields that a new object would not have, in mappings where
// the change sets or removes another key. Elements of lists and metadata are never defaults.
func findLeftoverDefaults(c *comparison, body, send, asNew map[string]any, at causeMatcher) []obstacle {
	if asNew == nil {
		return nil
	}
	theirs := c.ownership.Theirs()
	var out []obstacle
	for _, mapping := range findChangedMappings(c, body) {
		inside, _ := fields.Lookup(body, mapping).V.(map[string]any)
		if !at.names(mapping) {
			continue
		}
		for _, k := range fields.SortedKeys(inside) {
			p := append(mapping[:len(mapping):len(mapping)], fields.Name(k))
			if fields.Lookup(asNew, p).OK || fields.Lookup(send, p).OK || compare.Holds(theirs, p) {
				continue
			}
			out = append(out, obstacle{path: p, verdict: plan.VerdictRemove, because: becauseDefault})
		}
	}
	return out
}

// findChangedMappings lists the mappings of the live object that get or lose a key or get
// another value.
func findChangedMappings(c *comparison, body map[string]any) []fieldpath.Path {
	var out []fieldpath.Path
	for _, f := range compare.Exact(takeover.WithoutMarksExcept(compare.Normalize(body), c.userMarks), c.live, c.schema, c.custom).Findings {
		last := len(f.Path) - 1
		if last < 1 || f.Order || f.Path[last].FieldName == nil || *f.Path[0].FieldName == "metadata" {
			continue
		}
		parent := f.Path[:last]
		if !slices.ContainsFunc(out, parent.Equals) {
			out = append(out, parent)
		}
	}
	return out
}

// findDisplacedElements finds list elements that replaced an applied element. For example, a Service
// port changed from 80 to 81 is a new element, and the server refuses two unnamed ports. It also
// finds applied elements that were removed from the files and that another manager now owns.
func findDisplacedElements(c *comparison, body map[string]any, at causeMatcher) []obstacle {
	var out []obstacle
	eachKeyedList(c.schema, body, nil, func(list fieldpath.Path, elements []fieldpath.Path) {
		if !at.names(list) {
			return
		}
		missing := slices.ContainsFunc(findElements(c.schema, c.applied, list), func(p fieldpath.Path) bool {
			return !fields.Lookup(c.live, p).OK
		})
		for _, p := range elements {
			applied := fields.Lookup(c.applied, p).OK
			switch {
			case fields.Lookup(c.desired, p).OK:
			case applied:
				out = append(out, obstacle{path: p, verdict: plan.VerdictRemove, because: becauseDisplaced})
			case missing:
				out = append(out, obstacle{path: p, verdict: plan.VerdictDrift, because: becauseDisplaced})
			}
		}
	})
	return out
}

// eachKeyedList visits the lists of a value whose elements have keys.
func eachKeyedList(
	s *openapi.Schema, v any, at fieldpath.Path, visit func(list fieldpath.Path, elements []fieldpath.Path),
) {
	switch t := v.(type) {
	case map[string]any:
		for _, k := range fields.SortedKeys(t) {
			eachKeyedList(s.Field(k), t[k], append(at[:len(at):len(at)], fields.Name(k)), visit)
		}
	case []any:
		if s.ListType() != openapi.ListMap {
			return
		}
		elements := elementPaths(s, t, at)
		visit(at, elements)
		for i, p := range elements {
			eachKeyedList(s.Item(), t[i], p, visit)
		}
	}
}

func findElements(s *openapi.Schema, body map[string]any, list fieldpath.Path) []fieldpath.Path {
	elements, _ := fields.Lookup(body, list).V.([]any)
	return elementPaths(fields.SchemaAt(s, list), elements, list)
}

func elementPaths(s *openapi.Schema, list []any, at fieldpath.Path) []fieldpath.Path {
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

// causeMatcher matches the causes of a refusal to the parts of a body.
type causeMatcher struct {
	body   map[string]any
	causes []metav1.StatusCause
}

// names reports whether a cause names a map or list, a direct child or a parent. A refusal
// without causes matches every path.
func (b causeMatcher) names(p fieldpath.Path) bool {
	at := serverPath(b.body, p)
	around := func(field string) bool {
		return at == field || strings.HasPrefix(at, field+".") || strings.HasPrefix(at, field+"[")
	}
	return len(b.causes) == 0 || slices.ContainsFunc(b.causes, func(c metav1.StatusCause) bool {
		return apierror.IsWholeObject(c.Field) ||
			around(c.Field) ||
			(strings.HasPrefix(c.Field, at+".") && !strings.ContainsAny(c.Field[len(at)+1:], ".[")) ||
			strings.HasPrefix(c.Field, at+"[")
	})
}

// serverPath writes a path as the server's messages do: spec.containers[0].env.
func serverPath(body map[string]any, p fieldpath.Path) string {
	out := ""
	at := fields.Map(body)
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
