package config

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func manifests(t *testing.T, entries string) (*File, error) {
	t.Helper()
	return Parse([]byte("spec:\n  manifests:\n"+entries), "tazuna.yaml", withTypes())
}

func TestDependsOn(t *testing.T) {
	f, err := manifests(t, `  - {name: app, type: yaml, path: a, dependsOn: [db, net, db]}
  - {name: db, type: yaml, path: b, dependsOn: [net]}
  - {name: net, type: yaml, path: c}
  - {name: free, type: yaml, path: d}
`)
	require.NoError(t, err)
	assert.Equal(t, map[string][]string{"app": {"db", "net"}, "db": {"net"}, "net": nil, "free": nil}, f.Dependencies())
}

func TestLostOrderOfTheListIsNamed(t *testing.T) {
	const db = "  - {name: db, type: yaml, path: a, tests: [{type: WaitUntil, waitUntil: {resource: {apiVersion: v1, kind: Pod}, name: db, condition: 'true'}}]}\n"
	for name, c := range map[string]struct {
		later string
		want  int
	}{
		"no dependsOn": {"  - {name: web, type: yaml, path: b}\n", 0},
		"lost":         {"  - {name: web, type: yaml, path: b}\n  - {name: job, type: yaml, path: c, dependsOn: [db]}\n", 1},
		"kept":         {"  - {name: web, type: yaml, path: b, dependsOn: [db]}\n  - {name: job, type: yaml, path: c, dependsOn: [web]}\n", 0},
	} {
		f, err := manifests(t, db+c.later)
		require.NoError(t, err, name)
		require.Len(t, f.Warnings, c.want, name)
		for _, w := range f.Warnings {
			assert.Contains(t, w.Text, "manifest web doesn't wait for db", name)
		}
	}
}

func TestInvalidDependsOnIsRefused(t *testing.T) {
	for name, test := range map[string]struct{ entries, want string }{
		"unknown": {
			"  - {name: app, type: yaml, path: a, dependsOn: [dbb]}\n  - {name: db, type: yaml, path: b}\n",
			`tazuna.yaml:3: spec.manifests[0].dependsOn[0]: no manifest named "dbb"; did you mean "db"?`,
		},
		"itself": {
			"  - {name: app, type: yaml, path: a, dependsOn: [app]}\n",
			`tazuna.yaml:3: spec.manifests[0].dependsOn[0]: manifest "app" depends on itself`,
		},
		"a cycle": {
			"  - {name: z, type: yaml, path: a, dependsOn: [a]}\n  - {name: a, type: yaml, path: a, dependsOn: [b]}\n" +
				"  - {name: b, type: yaml, path: a, dependsOn: [c]}\n  - {name: c, type: yaml, path: a, dependsOn: [a]}\n",
			"tazuna.yaml:4: spec.manifests[1].dependsOn: these manifests form a dependency cycle: a -> b -> c -> a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := manifests(t, test.entries)
			require.EqualError(t, err, test.want)
		})
	}
}

// Without dependsOn, the order of the file counts after a manifest with tests or wait.
func TestDependenciesFollowFileOrder(t *testing.T) {
	test := "tests: [{type: ExistNonExist, existNonExist: {resource: {apiVersion: v1, kind: Pod}, name: x}}]"
	f, err := manifests(t, `  - {name: a, type: yaml, path: a}
  - {name: b, type: yaml, path: a, `+test+`}
  - {name: c, type: yaml, path: a}
  - {name: d, type: yaml, path: a, `+test+`}
  - {name: e, type: yaml, path: a}
`)
	require.NoError(t, err)
	assert.Equal(t, map[string][]string{"a": nil, "b": nil, "c": {"b"}, "d": {"b"}, "e": {"d"}}, f.Dependencies())
}
