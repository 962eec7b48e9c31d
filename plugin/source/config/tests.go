package config

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// defaultInterval is the default time between two checks of a test.
const defaultInterval = 2 * time.Second

// Tests reads the tests of a file or a manifest.
func (r Reader) Tests(n *yamlio.Node, at string) []Test {
	var all []Test
	r.List(n, at, func(v *yamlio.Node, at string) { all = append(all, r.test(v, at)) })
	return all
}

func (r Reader) test(n *yamlio.Node, at string) Test {
	t := Test{File: r.File, Line: r.Line(n)}
	before := r.Findings()
	blocks := map[TestType]*yamlio.Node{}
	r.Mapping(n, at, []yamlio.Field{
		{Key: "type", Read: func(v *yamlio.Node, at string) {
			t.Type = TestType(r.OneOf(v, at, string(WaitUntil), string(ExistNonExist)))
		}},
		{Key: "minConsecutiveSuccessCount", Read: func(v *yamlio.Node, at string) { t.Successes = r.Count(v, at) }},
		{Key: "minConsecutiveFailureCount", Read: func(v *yamlio.Node, at string) { t.Failures = r.Count(v, at) }},
		{Key: "timeoutSeconds", Read: func(v *yamlio.Node, at string) { t.Timeout = r.Seconds(v, at) }},
		{Key: "intervalSeconds", Read: func(v *yamlio.Node, at string) { t.Interval = r.Seconds(v, at) }},
		{Key: "waitUntil", Read: func(v *yamlio.Node, _ string) { blocks[WaitUntil] = v }},
		{Key: "existNonExist", Read: func(v *yamlio.Node, _ string) { blocks[ExistNonExist] = v }},
	}...)
	t.Successes = max(1, t.Successes)
	if t.Interval == 0 {
		t.Interval = defaultInterval
	}
	if r.Findings() == before {
		r.arguments(n, at, &t, blocks)
	}
	return t
}

// arguments reads the options block for the test's type.
func (r Reader) arguments(n *yamlio.Node, at string, t *Test, blocks map[TestType]*yamlio.Node) {
	keys := map[TestType]string{WaitUntil: "waitUntil", ExistNonExist: "existNonExist"}
	if t.Type == "" {
		r.Missing(n, at, "type")
		return
	}
	for of, block := range blocks {
		if of != t.Type {
			r.Loose(block, yamlio.Join(at, keys[of]), "these arguments belong to type %s, but the test has type %s",
				of, t.Type)
		}
	}
	block := blocks[t.Type]
	if block == nil {
		r.Missing(n, at, keys[t.Type])
		return
	}
	at = yamlio.Join(at, keys[t.Type])
	before := r.Findings()
	fields := []yamlio.Field{
		{Key: "resource", Read: func(v *yamlio.Node, at string) {
			r.Mapping(v, at, []yamlio.Field{
				{Key: "apiVersion", Read: func(v *yamlio.Node, at string) { t.APIVersion = r.Text(v, at) }},
				{Key: "kind", Read: func(v *yamlio.Node, at string) { t.Kind = r.Text(v, at) }},
			}...)
		}},
		{Key: "namespace", Read: func(v *yamlio.Node, at string) { t.Namespace = r.namespace(v, at) }},
		{Key: "name", Read: func(v *yamlio.Node, at string) { t.Name = r.Text(v, at) }},
	}
	if t.Type == WaitUntil {
		fields = append(fields, yamlio.Field{
			Key:  "condition",
			Read: func(v *yamlio.Node, at string) { t.Condition = r.Text(v, at) },
		})
	} else {
		fields = append(fields, yamlio.Field{
			Key:  "shouldExist",
			Read: func(v *yamlio.Node, at string) { t.ShouldExist = r.Bool(v, at) },
		})
	}
	r.Mapping(block, at, fields...)
	if r.Findings() == before {
		r.complete(block, at, t)
	}
}

// complete reports missing fields of a test.
func (r Reader) complete(n *yamlio.Node, at string, t *Test) {
	needs := []struct{ key, value string }{
		{"resource.apiVersion", t.APIVersion}, {"resource.kind", t.Kind}, {"name", t.Name},
	}
	if t.Type == WaitUntil {
		needs = append(needs, struct{ key, value string }{"condition", t.Condition})
	}
	for _, f := range needs {
		if f.value == "" {
			r.Missing(n, at, f.key)
		}
	}
}
