package wait

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestChangeSurvivesAdditionsAndPinnedImages(t *testing.T) {
	// Each case has the earlier value, ours and the live one.
	for values, want := range map[string]bool{
		`"web:1", "web:2", "web:3"`:                          false,
		`"web:1", "web:2", "web:2@sha256:b"`:                 true,
		`"web:1", "web:2", "web:3@sha256:b"`:                 false,
		`"web:1", "web:2", "r.example/web:2@sha256:b"`:       false,
		`"web:1", "web:2", "docker.io/library/web@sha256:b"`: true,
		`"web:1", "web:2", "cobweb@sha256:b"`:                false,
		`"web@sha256:a", "web:2", "web@sha256:a"`:            false,
		`"web:1", "web@sha256:a", "web@sha256:b"`:            false,
		`a, a, b`:                                            true,
		`a, null, b`:                                         false,
		`null, {a: b}, {a: b, c: d}`:                         true,
		`null, {a: b}, {a: c}`:                               false,
		`{a: b}, null, {c: d}`:                               true,
		`{a: b}, null, {a: b, c: d}`:                         false,
		`null, [{name: a}], [{name: b}, {name: a}]`:          true,
		`null, [{name: a, value: b}], [{name: a, value: c}]`: false,
		`[a], [b], [b, c]`:                                   false,
	} {
		list, _ := fixture.Body(t, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, spec: ["+values+"]}")["spec"].([]any)
		assert.Equal(t, want, valueMatcher{mayDropTag: true}.keepsChange(list[0], list[1], list[2]), values)
	}
}
