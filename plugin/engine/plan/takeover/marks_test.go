package takeover

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestHoldsHistory(t *testing.T) {
	const text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {" + rules.KappApp + ": '1'}}"
	live := liveWith(t, text, managerEntry(t, "tazuna", "Apply", `{"f:metadata":{"f:labels":{"f:`+rules.KappApp+`":{},"f:other":{}}}}`))
	own := ownershipOf(t, live)
	assert.True(t, holdsHistory(live, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}"), own.Owned()))
	assert.False(t, holdsHistory(live, fixture.Body(t, text), own.Owned()), "the files set the annotation")
	assert.False(t, holdsHistory(fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}"), nil, own.Owned()), "the annotation is missing")
}

func TestMarks(t *testing.T) {
	body := fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: {"+rules.KappApp+": '1', app: web}\n  annotations: {meta.helm.sh/release-name: web}")
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {app: web}}"), WithoutMarksExcept(body, nil))
	named := MarksIn(nil, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {"+rules.KappApp+": '2'}}"))
	assert.Equal(t, []Mark{{"labels", rules.KappApp}}, named)
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {"+rules.KappApp+": '1', app: web}}"), WithoutMarksExcept(body, named))
}
