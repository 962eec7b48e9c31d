package links

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestListMentions(t *testing.T) {
	for spec, want := range map[string]string{
		`{ca: {secretName: a}}`:                               "[Secret x/a]",
		`{auth: {tokenSecretRef: {name: a, namespace: far}}}`: "[Secret far/a]",
		`{secretTargetRef: [{name: a, key: b}]}`:              "[Secret x/a]",
		`{envFrom: [{configMapRef: {name: a}}]}`:              "[ConfigMap x/a]",
		`{secrets: [a, b], existingConfigMap: c}`:             "[ConfigMap x/c Secret x/a Secret x/b]",
		`{valuesFrom: [{kind: ConfigMap, name: a}]}`:          "[ConfigMap x/a]",
		`{accessKeyId: {name: a, key: b}}`:                    "[ConfigMap x/a Secret x/a]",
		`{secretStoreRef: {name: a}, secretKey: b, name: c}`:  "[]",
		`{issuerRef: {kind: Issuer, name: a}}`:                "[]",
	} {
		body := fixture.Body(t, `{apiVersion: a.example/v1, kind: A, metadata: {name: a, labels: {secret: label}}, spec: `+spec+`}`)
		assert.Equal(t, want, fmt.Sprint(ListMentions(object.Ref{Namespace: "x"}, body)), spec)
	}
}
