package takeover

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

// The body of an update is the live object with the desired fields. Fields of other managers
// stay wherever a server-side apply would keep them.
func TestMerge(t *testing.T) {
	tests := map[string]struct{ live, send, applied, want string }{
		"values are replaced and added": {
			live: `{a: 1, theirs: 2}`, send: `{a: 3, b: 4}`, want: `{a: 3, b: 4, theirs: 2}`,
		},
		"a map grows": {
			live: `{m: {theirs: x}}`, send: `{m: {ours: y}}`, want: `{m: {ours: y, theirs: x}}`,
		},
		"removed fields are deleted and foreign fields stay": {
			live: `{a: 1, gone: 2, theirs: 3}`, send: `{a: 1}`, applied: `{a: 1, gone: 2}`, want: `{a: 1, theirs: 3}`,
		},
		"elements are matched by key and ordered as in the files": {
			live: `{keyed: [{name: theirs, v: 1}, {name: a, v: 2, w: 3}]}`, send: `{keyed: [{name: b, v: 5}, {name: a, v: 4}]}`,
			want: `{keyed: [{name: theirs, v: 1}, {name: b, v: 5}, {name: a, v: 4, w: 3}]}`,
		},
		"a removed element is deleted": {
			live: `{keyed: [{name: theirs, v: 1}, {name: a, v: 2}]}`, send: `{keyed: []}`, applied: `{keyed: [{name: a, v: 2}]}`,
			want: `{keyed: [{name: theirs, v: 1}]}`,
		},
		"sets are merged": {
			live: `{set: [x, y]}`, send: `{set: [z, y]}`, want: `{set: [x, z, y]}`,
		},
		"foreign elements keep their place between desired elements": {
			live: `{keyed: [{name: a}, {name: theirs}, {name: b}]}`, send: `{keyed: [{name: b}, {name: new}, {name: a}]}`,
			want: `{keyed: [{name: theirs}, {name: b}, {name: new}, {name: a}]}`,
		},
		"a removed mapping is deleted with its defaults": {
			live: `{probe: {http: {port: 80, scheme: HTTP}, every: 10}}`, send: `{}`, applied: `{probe: {http: {port: 80}}}`, want: `{}`,
		},
		"a removed alternative is deleted with its defaults": {
			live: `{probe: {http: {port: 80, scheme: HTTP}, every: 10}}`, send: `{probe: {tcp: 80}}`, applied: `{probe: {http: {port: 80}}}`,
			want: `{probe: {tcp: 80, every: 10}}`,
		},
		"elements without a key are merged by position": {
			live: `{plain: [{a: 1, theirs: 2}, {a: 3}]}`, send: `{plain: [{a: 5}]}`, want: `{plain: [{a: 5, theirs: 2}]}`,
		},
		"duplicate keys": {
			live: `{keyed: [{name: a, v: 1}, {name: a, v: 2}]}`, send: `{keyed: [{name: a, v: 3}]}`, want: `{keyed: [{name: a, v: 3}]}`,
		},
		"another type": {
			live: `{a: {b: 1}, plain: text}`, send: `{a: 2, plain: [1]}`, want: `{a: 2, plain: [1]}`,
		},
	}
	s := putSchema(t)
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			live, send := putBody(t, tt.live), putBody(t, tt.send)
			var applied map[string]any
			if tt.applied != "" {
				applied = putBody(t, tt.applied)
			}
			before := (&unstructured.Unstructured{Object: live}).DeepCopy().Object
			u := Update{Schema: s, Live: live, Desired: send, Send: send}
			for _, f := range compare.Bodies(send, applied, live, s, true, nil).Findings {
				if !f.Desired.OK {
					u.Removed = append(u.Removed, f.Path)
				}
			}
			require.Equal(t, putBody(t, tt.want), u.Merge())
			require.Equal(t, before, live, "the live object isn't modified")
		})
	}
}
