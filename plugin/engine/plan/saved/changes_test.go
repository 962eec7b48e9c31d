package saved

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestTheSamePlanHasNoChanges(t *testing.T) {
	files, live := []string{settings, other, login}, []string{slow, other}
	key := NewKey([]byte("k"))
	assert.Empty(t, Changes(made(t, planned(t, files, live), key), made(t, planned(t, files, live), key)))
}

func TestChanges(t *testing.T) {
	const leaving = "{apiVersion: v1, kind: ConfigMap, metadata: {name: z, namespace: x}}"
	before := func(t *testing.T) *plan.Plan { return planned(t, []string{settings, other}, []string{slow, leaving}) }
	for name, c := range map[string]struct {
		now  func(t *testing.T) *plan.Plan
		want []string
	}{
		"the files": {
			func(t *testing.T) *plan.Plan {
				return planned(t, []string{"{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}, data: {mode: faster}}", other}, []string{slow})
			},
			[]string{"ConfigMap x/a: its files changed (data.mode)"},
		},
		"the cluster": {
			func(t *testing.T) *plan.Plan {
				return planned(t, []string{settings, other}, []string{"{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}, data: {mode: slower}}"})
			},
			[]string{"ConfigMap x/a: it was changed in the cluster (data.mode)"},
		},
		"recreated": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Objects[0].UID = "uid-2"
				return p
			},
			[]string{"ConfigMap x/a: it was changed in the cluster"},
		},
		"one object removed": {
			func(t *testing.T) *plan.Plan { return planned(t, []string{settings}, []string{slow}) },
			[]string{"ConfigMap x/b: it was to be created and is no longer part of the plan"},
		},
		"one object added": {
			func(t *testing.T) *plan.Plan {
				return planned(t, []string{settings, other, "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: x}}"}, []string{slow})
			},
			[]string{"ConfigMap x/c: it is not in the saved plan"},
		},
		"another verdict": {
			func(t *testing.T) *plan.Plan { return planned(t, []string{settings, other}, nil) },
			[]string{"ConfigMap x/a: it was to be updated and would now be created"},
		},
		"changed as planned in the meantime": {
			func(t *testing.T) *plan.Plan { return planned(t, []string{settings, other}, []string{settings}) },
			nil,
		},
		"force": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Objects[0].Request.Force = true
				return p
			},
			[]string{"ConfigMap x/a: the request differs from the saved plan"},
		},
		"another manifest": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Objects[1].Manifest = "n"
				return p
			},
			[]string{`ConfigMap x/b: it moved from manifest "m" to manifest "n"`},
		},
		"already deleted as planned": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Objects = p.Objects[:len(p.Objects)-1]
				p.Manifests[0].Gone = []state.Key{keyOf("z")}
				return p
			},
			nil,
		},
		"the record": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Manifests[0].Gone = []state.Key{keyOf("old")}
				return p
			},
			[]string{`manifest "m": its record changed`},
		},
		"other manifests": {
			func(t *testing.T) *plan.Plan {
				p := before(t)
				p.Manifests[0].Name = "n"
				return p
			},
			[]string{`manifest "m": it is no longer part of the plan`, `manifest "n": it is not in the saved plan`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.want, Changes(made(t, before(t), nil), made(t, c.now(t), nil)))
		})
	}
}

func TestFieldsThatAreLeftToTheClusterMayChange(t *testing.T) {
	file := func(seen string, fixed *Effect) *File {
		return &File{Objects: []Object{{Kind: "Deployment", Name: "a", Op: plan.OpUpdate, Effect: Effect{Seen: seen, Intent: seen}, Fixed: fixed}}}
	}
	same := &Effect{Seen: "f", Intent: "f"}
	assert.Empty(t, compareDigests(file("2 replicas", same), file("3 replicas", same)))
	assert.Equal(t, []string{"Deployment a: it was changed in the cluster"}, compareDigests(file("2 replicas", same), file("3 replicas", &Effect{Seen: "g"})))
	assert.Empty(t, compareDigests(file("2 replicas", nil), file("2 replicas", same)), "only one plan leaves fields to the cluster")
	assert.NotEmpty(t, compareDigests(file("2 replicas", nil), file("3 replicas", same)))
}

func TestPlanOfAnotherBuildBlamesNoChangeInTheCluster(t *testing.T) {
	file := func(version, seen string) *File {
		return &File{ToolVersion: version, Objects: []Object{{Kind: "Deployment", Name: "a", Op: plan.OpUpdate, Effect: Effect{Seen: seen}}}}
	}
	assert.Empty(t, compareDigests(file("v1.0.0", "a"), file("v1.1.0", "a")))
	assert.Equal(t, []string{"Deployment a: its diff doesn't match the saved plan"}, compareDigests(file("v1.0.0", "a"), file("v1.1.0", "b")))
}

func TestChangedHooksInvalidateThePlan(t *testing.T) {
	p := planned(t, []string{settings}, nil)
	with := func(text string, key []byte) (*File, error) {
		a := about()
		a.Hooks = []Hook{{When: "pre-install", Object: load(t, text)[0]}}
		return Make(plan.NewReview(p), Digester{Key: key, Masker: mask.New(nil)}, a)
	}
	one, err := with(settings, nil)
	require.NoError(t, err)
	two, err := with(slow, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"the chart hooks changed"}, Changes(one, two))
	assert.Equal(t, []string{"the chart hooks changed"}, Changes(made(t, p, nil), one))
	_, err = with(login, nil)
	require.ErrorIs(t, err, ErrNoKey)
	_, err = with(login, []byte("k"))
	require.NoError(t, err)
}

func TestPlanOfAnotherClusterIsRefused(t *testing.T) {
	p := planned(t, []string{settings}, nil)
	was := made(t, p, nil)
	for name, c := range map[string]struct {
		uid, server string
		stale       string
	}{
		"the same":                      {"cluster-1", "https://one.example", ""},
		"the same at another address":   {"cluster-1", "https://two.example", ""},
		"another":                       {"cluster-2", "https://one.example", "another cluster"},
		"unknown uid, the same address": {"", "https://one.example", ""},
		"unknown uid, another address":  {"", "https://two.example", "checking that both are the same cluster needs read access"},
	} {
		now := *was
		now.Cluster = Cluster{UID: c.uid, Server: c.server}
		changes := Changes(was, &now)
		if c.stale == "" {
			assert.Empty(t, changes, name)
			continue
		}
		if assert.Len(t, changes, 1, name) {
			assert.Contains(t, changes[0], c.stale, name)
		}
	}
}
