package rules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestSplitVersion(t *testing.T) {
	for name, want := range map[string]struct {
		base string
		n    int
	}{
		"q-ver-1":       {"q", 1},
		"q-ver-0":       {"q", 0},
		"q-ver-1234":    {"q", 1234},
		"q-ver-1-ver-2": {"q-ver-1", 2},
		"a.b-ver-7":     {"a.b", 7},
	} {
		base, n, ok := SplitVersion(name)
		assert.True(t, ok, name)
		assert.Equal(t, want.base, base)
		assert.Equal(t, want.n, n)
		assert.Equal(t, name, versionName(base, n))
	}
	for _, name := range []string{
		"", "q", "q-ver", "q-ver-", "q-ver-x", "q-ver-1x", "q-ver-01", "q-ver-+1", "q-ver--1", "-ver-1", "q-ver-99999999999999999999", "q-ver-1 ",
	} {
		base, _, ok := SplitVersion(name)
		assert.False(t, ok, name)
		assert.Equal(t, name, base)
	}
}

func TestIsVersion(t *testing.T) {
	const annotated = ", annotations: {kapp.k14s.io/versioned: ''}"
	for text, want := range map[string]bool{
		"name: q-ver-1" + annotated: true, "name: q-ver-1": false, "name: q" + annotated: false, "name: q-ver-x" + annotated: false,
	} {
		assert.Equal(t, want, IsVersion(fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {"+text+"}}")), text)
	}
}

// versions has the existing objects.
type versions map[object.Ref]map[string]any

// refs returns the references of all existing objects.
func (v versions) refs() []object.Ref {
	var out []object.Ref
	for ref := range v {
		out = append(out, ref)
	}
	slices.SortFunc(out, object.CompareRefs)
	return out
}

func (v versions) same(desired object.Object, existing object.Ref) (bool, error) {
	if desired.Ref() != existing {
		return false, fmt.Errorf("compared %s with %s", desired.Ref(), existing)
	}
	return object.Equal(desired.Body, v[existing]), nil
}

// run plans the objects and applies the plan.
func (v versions) run(t testing.TB, text string) Versioning {
	t.Helper()
	out, err := PlanVersions(fixture.Objects(t, text), v.refs(), defaultRules(t).TemplateRules, v.same)
	require.NoError(t, err)
	for _, o := range out.Objects {
		v[o.Ref()] = o.Body
	}
	for _, ref := range out.Surplus {
		delete(v, ref)
	}
	return out
}

func TestVersions(t *testing.T) {
	v := versions{}
	out := v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-1"}, fixture.Names(out.Objects))
	assert.Empty(t, out.Shown)

	out = v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-1"}, fixture.Names(out.Objects), "an unchanged object keeps its version")
	assert.Empty(t, out.Kept)

	out = v.run(t, fixture.VersionedConfigMap("q", "2", ""))
	assert.Equal(t, []string{"q-ver-2"}, fixture.Names(out.Objects))
	assert.Equal(t, []string{"q-ver-1"}, fixture.RefNames(out.Kept))
	ref := object.Ref{Kind: "ConfigMap", Namespace: "ns", Name: "q-ver-2"}
	assert.Equal(t, "q-ver-1", out.Shown[ref].Name, "the diff compares with the previous version")

	out = v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-3"}, fixture.Names(out.Objects), "an earlier content gets a new version too")

	out = v.run(t, fixture.VersionedConfigMap("other", "1", "")+fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"other-ver-1", "q-ver-3"}, fixture.Names(out.Objects))
}

// kapp also keeps six versions after a change. Its next run deletes one, although nothing changed.
func TestFiveEarlierVersionsAreKept(t *testing.T) {
	v := versions{}
	for i := 1; i <= 7; i++ {
		out := v.run(t, fixture.VersionedConfigMap("q", fmt.Sprint(i), ""))
		assert.LessOrEqual(t, len(v), 6, "after change %d", i)
		if i > 6 {
			assert.Equal(t, []string{fmt.Sprint("q-ver-", i-6)}, fixture.RefNames(out.Surplus), "the same run deletes the oldest version")
		} else {
			assert.Empty(t, out.Surplus)
		}
	}
	assert.Equal(t, []string{"q-ver-2", "q-ver-3", "q-ver-4", "q-ver-5", "q-ver-6", "q-ver-7"}, fixture.RefNames(v.refs()))
	out := v.run(t, fixture.VersionedConfigMap("q", "7", ""))
	assert.Empty(t, out.Surplus, "nothing changed")
	assert.Equal(t, []string{"q-ver-2", "q-ver-3", "q-ver-4", "q-ver-5", "q-ver-6"}, fixture.RefNames(out.Kept))

	out = v.run(t, fixture.VersionedConfigMap("q", "8", "kapp.k14s.io/num-versions: '2'"))
	assert.Equal(t, []string{"q-ver-2", "q-ver-3", "q-ver-4", "q-ver-5"}, fixture.RefNames(out.Surplus))
	assert.Equal(t, []string{"q-ver-6", "q-ver-7", "q-ver-8"}, fixture.RefNames(v.refs()))
	v.run(t, fixture.VersionedConfigMap("q", "9", "kapp.k14s.io/num-versions: '1'"))
	assert.Equal(t, []string{"q-ver-8", "q-ver-9"}, fixture.RefNames(v.refs()))
}

func TestNumVersionsFaults(t *testing.T) {
	for _, n := range []string{"0", "-1", "many", "", "1.5"} {
		_, err := PlanVersions(fixture.Objects(t, fixture.VersionedConfigMap("q", "1", "kapp.k14s.io/num-versions: '"+n+"'")), nil, nil, versions{}.same)
		require.EqualError(t, err, fmt.Sprintf(`test.yaml: document 1, line 2: ConfigMap ns/q: annotation kapp.k14s.io/num-versions: wanted a number of at least 1, found %q`, n))
	}
}

// kapp panics on a name with another suffix, and on a versioned object with the annotation noop.
func TestNamesThatOnlyLookVersioned(t *testing.T) {
	ref := func(name string) object.Ref { return object.Ref{Kind: "ConfigMap", Namespace: "ns", Name: name} }
	v := versions{ref("q-ver-x"): {}, ref("q-ver-"): {}, ref("q-ver-01"): {}}
	out := v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-1"}, fixture.Names(out.Objects))
	assert.Empty(t, out.Kept, "names without a number aren't versions")
	assert.Empty(t, out.Surplus)

	const noop = "kapp.k14s.io/noop: ''"
	out = v.run(t, fixture.VersionedConfigMap("q", "2", noop)+referring("q"))
	assert.Equal(t, []string{"q-ver-1", "user"}, fixture.Names(out.Objects), "no new version")
	assert.Equal(t, "q-ver-1", referred(out.Objects[1]))
	for i := range 9 {
		v[ref(fmt.Sprint("q-ver-", i+2))] = map[string]any{}
	}
	out = v.run(t, fixture.VersionedConfigMap("q", "3", noop))
	assert.Empty(t, out.Surplus, "no version is deleted")
	assert.Len(t, out.Kept, 9)

	out = versions{}.run(t, fixture.VersionedConfigMap("q", "1", noop)+referring("q"))
	assert.Equal(t, []string{"q", "user"}, fixture.Names(out.Objects), "there is no version yet")
	assert.Equal(t, "q", referred(out.Objects[1]))
}

// referring returns a Pod that mounts a ConfigMap.
func referring(name string) string {
	return "---\n{apiVersion: v1, kind: Pod, metadata: {name: user, namespace: ns}, spec: {containers: [{name: c, envFrom: [{configMapRef: {name: other}}]}], volumes: [{name: v, configMap: {name: " + name + "}}]}}\n"
}

func referred(o object.Object) string {
	volumes := fields.MapsAt(fields.MapAt(o.Body, "spec"), "volumes")
	return fields.TextAt(volumes[0], "configMap", "name")
}

func TestExternallyCreatedObjectsHaveNoVersions(t *testing.T) {
	out := versions{}.run(t, fixture.VersionedConfigMap("q", "1", "kapp.k14s.io/exists: ''"))
	assert.Equal(t, []string{"q"}, fixture.Names(out.Objects))
}

func TestKeepOriginal(t *testing.T) {
	v := versions{}
	const keep = "kapp.k14s.io/versioned-keep-original: ''"
	out := v.run(t, fixture.VersionedConfigMap("q", "1", keep)+referring("q"))
	assert.Equal(t, []string{"q-ver-1", "q", "user"}, fixture.Names(out.Objects))
	assert.Equal(t, "q-ver-1", referred(out.Objects[2]))
	out = v.run(t, fixture.VersionedConfigMap("q", "2", keep))
	assert.Equal(t, []string{"q-ver-2", "q"}, fixture.Names(out.Objects))
	assert.Equal(t, "2", fields.TextAt(out.Objects[1].Body, "data", "a"))
	assert.Equal(t, "q-ver-1", out.Shown[out.Objects[0].Ref()].Name)
}

// The first version of an object is compared with the object before it was versioned.
func TestVersionsFromAPlainObject(t *testing.T) {
	ref := object.Ref{Kind: "ConfigMap", Namespace: "ns", Name: "q"}
	v := versions{ref: {}}
	out := v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-1"}, fixture.Names(out.Objects))
	assert.Equal(t, map[object.Ref]object.Ref{{Kind: "ConfigMap", Namespace: "ns", Name: "q-ver-1"}: ref}, out.Shown)
	assert.Empty(t, out.Kept, "the plain object is treated like any object that was removed from the files")
}

func TestVersionsBelongToOneObject(t *testing.T) {
	ref := func(group, kind, namespace string) object.Ref {
		return object.Ref{Group: group, Kind: kind, Namespace: namespace, Name: "q-ver-4"}
	}
	v := versions{ref("", "Secret", "ns"): {}, ref("", "ConfigMap", "other"): {}, ref("example.org", "ConfigMap", "ns"): {}}
	out := v.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-1"}, fixture.Names(out.Objects))
	assert.Empty(t, out.Kept)

	out = versions{ref("", "ConfigMap", "ns"): {}}.run(t, fixture.VersionedConfigMap("q", "1", ""))
	assert.Equal(t, []string{"q-ver-5"}, fixture.Names(out.Objects), "the number follows the newest version")

	_, err := PlanVersions(fixture.Objects(t, fixture.VersionedConfigMap("q", "1", "")+fixture.VersionedConfigMap("q-ver-2", "1", "")), nil, nil, versions{}.same)
	require.ErrorContains(t, err, "versions of the same object come from test.yaml: document 1, line 2 too")
}

func TestVersionsErrors(t *testing.T) {
	ref := object.Ref{Kind: "ConfigMap", Namespace: "ns", Name: "q-ver-1"}
	_, err := PlanVersions(fixture.Objects(t, fixture.VersionedConfigMap("q", "1", "")), []object.Ref{ref, ref}, nil,
		func(object.Object, object.Ref) (bool, error) { return false, errors.New("no access") })
	require.EqualError(t, err, "compare with the newest version ConfigMap ns/q-ver-1: no access")
}

func TestPlanVersionsDoesNotModifyTheInput(t *testing.T) {
	text := fixture.VersionedConfigMap("q", "1", "kapp.k14s.io/versioned-keep-original: ''") + referring("q")
	objects := fixture.Objects(t, text)
	_, err := PlanVersions(objects, nil, defaultRules(t).TemplateRules, versions{}.same)
	require.NoError(t, err)
	assert.Equal(t, fixture.Objects(t, text), objects)

	plain := fixture.Objects(t, referring("q"))
	out, err := PlanVersions(plain, nil, defaultRules(t).TemplateRules, nil)
	require.NoError(t, err)
	assert.Equal(t, plain, out.Objects, "objects without versions don't change")
}

// A new version changes the objects that refer to it, whatever their order in the files. Here c
// refers to b, and b to a.
func TestChangesPropagateAlongReferences(t *testing.T) {
	ref := func(to string) string {
		return "kapp.k14s.io/versioned-explicit-ref: 'apiVersion: v1\n\n  kind: ConfigMap\n\n  name: " + to + "\n\n  '"
	}
	docs := func(value string) []string {
		return []string{fixture.VersionedConfigMap("a", value, ""), fixture.VersionedConfigMap("b", "x", ref("a")), fixture.VersionedConfigMap("c", "x", ref("b")), fixture.VersionedConfigMap("d", "x", "")}
	}
	for _, order := range [][]int{{0, 1, 2, 3}, {2, 1, 0, 3}, {1, 2, 3, 0}, {3, 2, 0, 1}} {
		text := func(value string) string {
			var b strings.Builder
			for _, i := range order {
				b.WriteString(docs(value)[i])
			}
			return b.String()
		}
		v := versions{}
		v.run(t, text("1"))
		assert.ElementsMatch(t, []string{"a-ver-1", "b-ver-1", "c-ver-1", "d-ver-1"}, fixture.RefNames(v.refs()), "%v", order)
		out := v.run(t, text("1"))
		assert.ElementsMatch(t, []string{"a-ver-1", "b-ver-1", "c-ver-1", "d-ver-1"}, fixture.Names(out.Objects), "%v", order)
		out = v.run(t, text("2"))
		assert.ElementsMatch(t, []string{"a-ver-2", "b-ver-2", "c-ver-2", "d-ver-1"}, fixture.Names(out.Objects), "%v", order)
		for _, o := range out.Objects {
			if o.Name() == "c-ver-2" {
				assert.Contains(t, o.Annotation("kapp.k14s.io/versioned-explicit-ref"), "name: b-ver-2")
			}
		}
	}
}

// Versioned objects that refer to each other don't cause an endless loop.
func TestVersionsWithCyclicReferences(t *testing.T) {
	ref := func(to string) string {
		return "kapp.k14s.io/versioned-explicit-ref.x: '{apiVersion: v1, kind: ConfigMap, name: " + to + "}'"
	}
	v := versions{}
	text := func(value string) string {
		return fixture.VersionedConfigMap("a", value, ref("b")) + fixture.VersionedConfigMap("b", "x", ref("a"))
	}
	v.run(t, text("1"))
	out := v.run(t, text("1"))
	assert.Equal(t, []string{"a-ver-1", "b-ver-1"}, fixture.Names(out.Objects))
	out = v.run(t, text("2"))
	assert.Equal(t, []string{"a-ver-2", "b-ver-2"}, fixture.Names(out.Objects))
	assert.Len(t, v, 4)
}
