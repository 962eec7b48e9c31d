package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// FuzzTakeKappConfig adds configuration before, between and after random documents. The other
// objects and their positions must be the same as with an ordinary object in its place.
func FuzzTakeKappConfig(f *testing.F) {
	f.Add("apiVersion: v1\nkind: A\nmetadata: {name: a}\n", "# nothing\n")
	f.Add("---\n\n", "a: |\n  ---\n  b\n")
	f.Add("%YAML 1.2\n---\na\n...\n", `{"apiVersion":"v1","kind":"B","metadata":{"name":"b"}}`)
	f.Add("kapp.k14s.io/v1alpha1", "...\n...\n")
	const rules, ordinary = "apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\nadditionalLabels: {a: b}\n", "apiVersion: v1\nkind: Conf\nmetadata: {name: conf-4711}\n"
	f.Fuzz(func(t *testing.T, a, b string) {
		join := func(doc string) string {
			return strings.Join([]string{doc, a, doc, b, doc}, "\n---\n")
		}
		if strings.Contains(a+b, "kapp.k14s.io/") || strings.Contains(a+b, "conf-4711") {
			return
		}
		want, wantErr := yamlio.Load(strings.NewReader(join(ordinary)), "a.yaml")
		c, rest, err := Take([]byte(join(rules)), "a.yaml")
		assert.NoError(t, err)
		got, gotErr := yamlio.Load(strings.NewReader(string(rest)), "a.yaml")
		if wantErr != nil || gotErr != nil {
			assert.Equal(t, wantErr, gotErr)
			return
		}
		assert.Equal(t, map[string]string{"a": "b"}, c.AdditionalLabels)
		want.Objects = slices.DeleteFunc(want.Objects, func(o object.Object) bool { return o.Name() == "conf-4711" })
		assert.ElementsMatch(t, want.Objects, got.Objects)
	})
}
