package rollback

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// restoreOver returns the rollback to the objects then. The objects now are recorded and live, and the values of
// then are kept in namespace x.
func restoreOver(t *testing.T, then, now []string, restoresSecrets bool) *Restoration {
	t.Helper()
	destination, live := newDestination(entries(t, then...), entries(t, now...)), map[object.Ref]Live{}
	destination.RestoresSecrets = restoresSecrets
	destination.Earlier = map[string]mask.Originals{"x": {}}
	for i, e := range destination.Entries {
		for hash, value := range e.FindOriginals(body(t, then[i]), testHasher()) {
			if e.Key.Namespace != "" {
				destination.Earlier["x"][hash] = value
			}
		}
	}
	for _, text := range now {
		live[object.RefOf(body(t, text))] = Live{Body: object.FoldStringData(body(t, text))}
	}
	return destination.Restore(live)
}

func TestEarlierValuesNeedTheirFlag(t *testing.T) {
	const (
		secret = "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: %s}, %s}"
		app    = "{apiVersion: x.io/v1, kind: App, metadata: {name: a, namespace: %s}, %s}"
	)
	for name, c := range map[string]struct{ format, then, now string }{
		"a rotated Secret":       {secret, "stringData: {k: a}, data: {l: /w==}", "stringData: {k: b}"},
		"a later key":            {secret, "data: {k: YQ==}", "data: {k: YQ==, l: Yg==}"},
		"a pruned Secret":        {secret, "data: {k: YQ==}", ""},
		"a rotated hidden value": {app, "p: hunter-one", "p: hunter-two"},
		"a removed hidden value": {app, "args: [a, hunter-one]", "args: [a]"},
	} {
		then := []string{fmt.Sprintf(c.format, "x", c.then)}
		var now []string
		if c.now != "" {
			now = []string{fmt.Sprintf(c.format, "x", c.now)}
		}
		p := &plan.Plan{Objects: []*plan.Object{{Ref: object.RefOf(body(t, then[0]))}}}
		assert.ErrorContains(t, restoreOver(t, then, now, false).Check(p, false), "use --restore-secrets", name)

		r := restoreOver(t, then, now, true)
		require.NoError(t, r.Check(p, false), name)
		require.Len(t, r.Objects, 1, name)
		assert.Equal(t, body(t, then[0]), r.Objects[0].Body, name)
	}
	r := restoreOver(t, []string{fmt.Sprintf(secret, "other", "data: {k: YQ==}")}, nil, true)
	assert.Empty(t, r.Objects, "the values of another namespace are used")
}

func TestClusterScopedObjectGetsTheValueOfARestoredSecret(t *testing.T) {
	objects := func(value string) []string {
		return []string{
			"{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, stringData: {k: " + value + "}}",
			"{apiVersion: x.io/v1, kind: Issuer, metadata: {name: a}, token: " + value + "}",
		}
	}
	r := restoreOver(t, objects("hunter-one"), objects("hunter-two"), true)
	require.Len(t, r.Objects, 2)
	assert.Equal(t, "hunter-one", r.Objects[1].Body["token"])
}

func TestChecksumFollowsTheKeptSecret(t *testing.T) {
	objects := func(password, setting, key, sum string) []string {
		return []string{
			"{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, stringData: {k: " + password + "}}",
			"{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: x}, data: {k: " + setting + "}}",
			"{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: x}, spec: {template: {metadata: {annotations: {" + key + ": " + sum +
				"}}, spec: {containers: [{envFrom: [{secretRef: {name: s}}, {configMapRef: {name: c}}]}]}}}}",
		}
	}
	for name, c := range map[string]struct {
		password, setting, key, want string
		restoresSecrets              bool
	}{
		"only the Secret differs":   {"b", "a", "checksum/secret", "new", false},
		"the ConfigMap differs too": {"b", "b", "checksum/config", "old-kept", false},
		"only the ConfigMap":        {"a", "b", "checksum/config", "old", false},
		"the Secret is restored":    {"b", "a", "checksum/secret", "old", true},
		"the hash of a commit":      {"b", "a", "git-hash", "old", false},
	} {
		r := restoreOver(t, objects("a", "a", c.key, "old"), objects(c.password, c.setting, c.key, "new"), c.restoresSecrets)
		workload := r.Objects[len(r.Objects)-1]
		assert.Equal(t, c.want, readPodAnnotations(workload.Ref(), workload.Body)[c.key], name)
	}
}
