package planner

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOnlyTheEditsOfPeopleAreHandEdits(t *testing.T) {
	const (
		first    = "{replicas: 1, paused: false, template: {spec: {hostname: a, subdomain: a}}}"
		hostname = `{"f:spec":{"f:template":{"f:spec":{"f:hostname":{}}}}}`
	)
	deployment := func(edits ...string) map[string]any {
		return fixture.Body(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: "+strings.NewReplacer(edits...).Replace(first)+"}")
	}
	edited := deployment("hostname: a", "hostname: fix")
	changed := deployment("hostname: a", "hostname: b")
	for name, c := range map[string]struct {
		desired, live map[string]any
		// owner has the live hostname.
		owner string
		want  bool
	}{
		"kubectl set":                {deployment(), edited, "kubectl-set/Update", true},
		"a controller":               {deployment(), edited, "operator/Update", false},
		"a deployer":                 {deployment(), edited, "kubectl/Apply", false},
		"kubectl apply, new files":   {changed, edited, "kubectl-client-side-apply/Update", true},
		"kubectl apply, a takeover":  {changed, edited, "kubectl-client-side-apply/Update", false},
		"an edit that the files had": {changed, deployment(), "kubectl-set/Update", false},
		"a conflict":                 {changed, edited, "kubectl-set/Update", false},
		"scaled to zero":             {deployment(), deployment("replicas: 1", "replicas: 0"), "tazuna/Apply", true},
		"removed from the template":  {deployment(), deployment(", subdomain: a", ""), "tazuna/Apply", true},
		"removed from another place": {deployment("false", "true"), deployment("paused: false, ", ""), "tazuna/Apply", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &subject{Object: &plan.Object{}, comparison: &comparison{
				procedure: ownProcedure{},
				policy:    ManifestPolicy(),
				desired:   c.desired,
				applied:   deployment(),
				live:      c.live,
				ownership: managed(t, map[string]string{c.owner: hostname}),
			}}
			if name == "kubectl apply, a takeover" {
				s.comparison.basis = plan.BasisAnnotation
			}
			require.NoError(t, compareWithLive(t.Context(), s))
			shown := decide(s.comparison).shown
			require.Len(t, shown, 1)
			assert.Equal(t, c.want, shown[0].IsByHand)
		})
	}
}
