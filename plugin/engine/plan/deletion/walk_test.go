package deletion

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// describeResult returns the operation of an object, "in use" or "held".
func describeResult(p *plan.Plan, o *plan.Object) string {
	switch i := slices.IndexFunc(p.Leftover, func(l plan.Leftover) bool { return l.Ref() == o.Ref }); {
	case i < 0:
		return string(o.Op)
	case p.Leftover[i].IsHeld:
		return "held"
	}
	return "in use"
}

func TestGuardsSeeWhatAnOwnerTakesAlong(t *testing.T) {
	for name, c := range map[string]struct {
		owned, forbidden, failing, want string
		podOwners                       []string
		isMarked, hasFlag, byDefinition bool
	}{
		"an unused object":          {owned: "ConfigMap/other", want: "delete"},
		"a used object":             {owned: "ConfigMap/old", want: "in use"},
		"through a definition":      {owned: "ConfigMap/old", byDefinition: true, want: "in use"},
		"used by its own Pod":       {owned: "ConfigMap/old", podOwners: []string{"StatefulSet/db"}, want: "delete"},
		"used, with the flag":       {owned: "ConfigMap/old", hasFlag: true, want: "delete"},
		"a keep mark":               {owned: "Secret/other", isMarked: true, want: "refuse"},
		"another record":            {owned: "Secret/theirs", want: "refuse"},
		"a claim of a definition":   {owned: "PersistentVolumeClaim/data", byDefinition: true, want: "refuse"},
		"a missing right":           {owned: "ConfigMap/old", forbidden: "ConfigMap", want: "delete"},
		"a failed list of the kind": {owned: "ConfigMap/old", failing: "ConfigMap", want: "held"},
		"a failed list of owners":   {owned: "ConfigMap/old", failing: "StatefulSet", want: "held"},
		"a failed list of users":    {owned: "ConfigMap/old", failing: "Pod", want: "held"},
		"a failed list of objects":  {owned: "ConfigMap/old", failing: "Database", byDefinition: true, want: "held"},
	} {
		w := &testbed{t: t, forbidden: c.forbidden, failing: c.failing}
		o := w.add("Database/top", "")
		w.add("StatefulSet/db", "", "Database/top")
		w.add("Pod/web", mounts, c.podOwners...)
		if owned := w.add(c.owned, "", "StatefulSet/db"); c.isMarked {
			fields.MapAt(owned.Live, "metadata")["annotations"] = map[string]any{helm.ResourcePolicyAnnotation: "keep"}
		}
		if c.byDefinition {
			o = w.add("CustomResourceDefinition/databases", `spec: {group: db.example, names: {kind: Database}}`)
		}
		p := &plan.Plan{Objects: []*plan.Object{o}}
		w.check(Policy{KeepUsed: true, PruneDependents: c.hasFlag}, p)
		assert.Equal(t, c.want, describeResult(p, o), name)
	}
}

func TestAKeptOwnerKeepsWhatItsPodsNeed(t *testing.T) {
	w := &testbed{t: t}
	config := w.add("ConfigMap/old", "")
	p := &plan.Plan{Objects: []*plan.Object{config, w.add("Database/top", "")}}
	w.add("Pod/own", mounts, "Database/top")
	w.add("Secret/login", "", "Database/top")
	w.add("Pod/client", `spec: {volumes: [{secret: {secretName: login}}]}`)
	w.check(Policy{KeepUsed: true}, p)
	assert.Equal(t, "in use", describeResult(p, config))
}

func TestAHeldResourceWithAFinalizerHoldsItsOperator(t *testing.T) {
	w := &testbed{t: t, failing: "Pod"}
	operator := w.add("Deployment/operator", "")
	resource := w.add("Database/top", "")
	fields.MapAt(resource.Live, "metadata")["finalizers"] = []any{"db.example/backup"}
	w.add("Secret/login", "", "Database/top")
	p := &plan.Plan{Objects: []*plan.Object{operator, resource}}
	w.check(Policy{KeepUsed: true}, p)
	assert.Equal(t, "held", describeResult(p, operator))
}

func TestAFailedReadStopsAReplacementAndARecheck(t *testing.T) {
	w := &testbed{t: t, failing: kinds.PersistentVolumeClaim.Kind}
	replaced := write(w.add("Database/top", ""), plan.OpReplace)
	w.check(Policy{}, &plan.Plan{Objects: []*plan.Object{replaced}})
	assert.Equal(t, plan.OpError, replaced.Op)

	w.failing = "Pod"
	kept := Recheck(w, &plan.Plan{}, Policy{}, time.Now)(t.Context(), w.add("ConfigMap/old", ""))
	require.NotNil(t, kept)
	require.Error(t, kept.ReadErr)
}

func TestRollbackOfAnApplication(t *testing.T) {
	broken := errors.New("the registry doesn't answer")
	for name, c := range map[string]struct {
		version string
		lost    []string
		err     error
		want    plan.Op
	}{
		"a lower version with its claims":     {version: "v1.0.0", want: plan.OpUpdate},
		"a higher version without a claim":    {version: "v4.0.0", lost: []string{"data"}, want: plan.OpRefuse},
		"a lower version without a preview":   {version: "v1.0.0", err: ErrNoPreview, want: plan.OpRefuse},
		"the installed one without a preview": {version: "v2.0.0", err: ErrNoPreview, want: plan.OpUpdate},
		"a failed preview":                    {version: "v4.0.0", err: broken, want: plan.OpError},
		"a failed preview of the installed":   {version: "v2.0.0", err: broken, want: plan.OpUpdate},
	} {
		w := &testbed{t: t}
		o := write(w.add("Application/shop", `spec: {packageVersion: v3.0.0}, status: {currentVersion: {version: v2.0.0}}`), plan.OpUpdate)
		o.Diff.FullAfter = o.Request.Send
		fields.MapAt(o.Request.Send, "spec")["packageVersion"] = c.version
		fields.MapAt(w.add("PersistentVolumeClaim/data", claimSpec).Live, "metadata")["labels"] = map[string]any{kinds.InstanceLabel: "shop"}
		gate := Gate{Pods: pods.NewReader(w), Policy: Policy{GuardsUpdates: true}}
		gate.PreviewClaims = func(context.Context, map[string]any, map[string]any) (ClaimChanges, error) {
			return ClaimChanges{Deleted: c.lost, Unused: []string{"cache"}}, c.err
		}
		gate.Check(t.Context(), &plan.Plan{Objects: []*plan.Object{o}})
		assert.Equal(t, c.want, o.Op, name)
	}
}
