package rollback

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func formatFile(lines string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}, data: {app.yaml: %q}}", "host: db\n"+lines+"\n")
}

func TestAFileWithALostPasswordGetsTheCurrentOne(t *testing.T) {
	then := formatFile("level: 1\npassword: Old7x2Kq94")
	now := formatFile("level: 2\npassword: New3p8Lw61")
	live := map[object.Ref]Live{object.RefOf(body(t, now)): {Body: body(t, now)}}
	r := newDestination(entries(t, then), entries(t, now)).Restore(live)
	assert.Equal(t, body(t, formatFile("level: 1\npassword: New3p8Lw61")), r.Objects[0].Body)
	assert.Len(t, r.ListOtherValues(), 1)
}

func TestPasswordsInAFile(t *testing.T) {
	const kept, refused = "kept", "refused"
	for name, c := range map[string]struct{ then, now, verdict, want string }{
		"unchanged":     {"password: Old7x2Kq94", "port: 1\npassword: Old7x2Kq94", "", "password: Old7x2Kq94"},
		"removed":       {"password: Old7x2Kq94", "port: 1", "", "password: Old7x2Kq94"},
		"added":         {"port: 1", "password: New3p8Lw61", "", "port: 1"},
		"rotated":       {"password: Old7x2Kq94", "port: 1\npassword: New3p8Lw61", kept, "password: New3p8Lw61"},
		"renamed":       {"password: Old7x2Kq94", "dbPassword: New3p8Lw61", refused, ""},
		"quoted since":  {"password: Old7x2Kq94", `password: "New3p8: Lw61"`, refused, ""},
		"two of a name": {"password: Old7x2Kq94", "password: New3p8Lw61\npassword: Third5r9Hn27", refused, ""},
	} {
		r := restoreOver(t, []string{formatFile(c.then)}, []string{formatFile(c.now)}, false)
		o := &plan.Object{Ref: r.Objects[0].Ref(), Op: plan.OpUpdate, Desired: r.Objects[0], Live: body(t, formatFile(c.now))}
		o.Diff.After = o.Desired.Body
		p := &plan.Plan{Objects: []*plan.Object{o}}
		decided, err := r.KeepPasswords(func(context.Context, *planner.Draft) Reader { return nil })(t.Context(), &planner.Draft{Plan: p})
		require.NoError(t, err)
		assert.Equal(t, c.verdict != "", len(decided) > 0, name)
		assert.Equal(t, c.verdict != "", r.Check(p, false) != nil, name)
		assert.Equal(t, c.verdict == refused, r.Check(p, true) != nil, name)
		if c.want != "" {
			assert.Equal(t, body(t, formatFile(c.want))["data"], r.Objects[0].Body["data"], name)
		}
	}
}
