package links

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestSettingsSucceedEachOtherInTheirSlots(t *testing.T) {
	pod := object.Ref{Kind: "Pod", Name: "web"}
	read := func(spec string) Slots {
		slots := Slots{}
		slots.Add(pod, fixture.Body(t, "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: "+spec+"}"), func(object.Ref) []string { return []string{"KEY"} })
		return slots
	}
	variable := func(secret string) string {
		return "{env: [{name: KEY, valueFrom: {secretKeyRef: {name: " + secret + ", key: k}}}]}"
	}
	containers := func(list string) string { return "{containers: [" + list + "]}" }
	file := func(mount, source string) string {
		return "{containers: [{volumeMounts: [{name: v, " + mount + "}]}], volumes: [{name: v, secret: {" + source + "}}]}"
	}
	key := func(secret, key string) Setting { return Setting{object.Ref{Kind: "Secret", Name: secret}, key} }
	for name, c := range map[string]struct {
		before, after string
		want          map[Setting]Setting
	}{
		"unchanged":             {containers(variable("a")), containers(variable("a")), map[Setting]Setting{}},
		"another Secret":        {containers(variable("a")), containers(variable("b")), map[Setting]Setting{key("b", "k"): key("a", "k")}},
		"a further container":   {containers(variable("a")), containers(variable("a") + "," + variable("b")), map[Setting]Setting{}},
		"out of the template":   {containers("{env: [{name: KEY, value: x}]}"), containers(variable("b")), map[Setting]Setting{key("b", "k"): {pod, "KEY"}}},
		"into envFrom":          {containers(variable("a")), containers("{envFrom: [{secretRef: {name: b}}]}"), map[Setting]Setting{key("b", "KEY"): key("a", "k")}},
		"envFrom with a prefix": {containers(variable("a")), containers("{envFrom: [{prefix: X, secretRef: {name: b}}]}"), map[Setting]Setting{}},
		"the same file": {
			file("mountPath: /keys", "secretName: a"),
			file("mountPath: /keys/KEY, subPath: f", "secretName: b, items: [{key: k, path: f}]"),
			map[Setting]Setting{key("b", "k"): key("a", "KEY")},
		},
	} {
		assert.Equal(t, c.want, read(c.after).FindPredecessors(read(c.before)), name)
	}
}
