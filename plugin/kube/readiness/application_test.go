package readiness

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestApplicationIsReadyOnlyForItsLatestSpec(t *testing.T) {
	const (
		installed = "{type: Installed, status: 'True', observedGeneration: 2}, "
		ready     = installed + "{type: Ready, status: 'True', observedGeneration: 2}"
	)
	unready := func(reason string) string {
		return installed + "{type: Ready, status: 'False', observedGeneration: 2, reason: " + reason + "}"
	}
	for name, c := range map[string]struct{ state, conditions, more, want string }{
		"ready":                                {"Ready", ready, "", "ready"},
		"no controller":                        {"", "", "", "unchecked after 30s"},
		"an earlier failure":                   {"Failed", "{type: Installed, status: 'False', observedGeneration: 1}", "", "unchecked after 30s"},
		"the controller has started":           {"Ready", installed + "{type: Ready, status: 'True', observedGeneration: 1}", "", "waiting"},
		"failed installation":                  {"Failed", "{type: Installed, status: 'False', reason: HookFailed}", "", "failed"},
		"degraded with a cause":                {"Degraded", unready("SettingsInvalid"), "", "failed"},
		"a rollout":                            {"Degraded", unready("Reconciling"), "", "waiting"},
		"an apply on Deckhouse":                {"Degraded", unready("ApplyingManifests"), "", "waiting"},
		"a download is retried":                {"Updating", unready("DownloadFailed"), "", "unchecked after 30s"},
		"an update window":                     {"Updating", ready, "", "unchecked after 30s"},
		"a requirement":                        {"Pending", "{type: Installed, status: 'False', reason: RequirementsUnmet}", "", "waiting"},
		"suspended":                            {"Suspended", unready("RequirementsUnmet"), "", "unchecked after 0s"},
		"no workloads":                         {"Pending", "{type: Installed, status: 'False', reason: Reconciling, message: NoWorkloads}", "", "unchecked after 0s"},
		"the earlier version":                  {"Ready", ready, "currentVersion: {version: v0.9.0}", "unchecked after 30s"},
		"earlier settings without generations": {"Ready", "{type: Ready, status: 'True'}", "lastAppliedConfiguration: {size: 1}", "unchecked after 30s"},
		"these settings without generations":   {"Ready", "{type: Ready, status: 'True'}", "lastAppliedConfiguration: {size: 2, more: 1}", "ready"},
	} {
		body, err := yamlio.DecodeMap(fmt.Appendf(nil, `{apiVersion: deckhouse.io/v1alpha1, kind: Application, metadata: {generation: 2},
 spec: {packageVersion: v1.0.0, settings: {size: 2}}, status: {summary: {state: %q}, conditions: [%s], %s}}`, c.state, c.conditions, c.more), name, yamlio.Data)
		require.NoError(t, err)
		v := Of(&unstructured.Unstructured{Object: body})
		got := map[State]string{Ready: "ready", Waiting: "waiting", Failed: "failed"}[v.State]
		if v.IsUnchecked {
			got = "unchecked after " + v.EndsAfter.String()
		}
		assert.Equal(t, c.want, got, name)
	}
}
