package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// newCustom returns an object of generation 2. kind is KIND.GROUP.
func newCustom(t *testing.T, kind, rest string) *unstructured.Unstructured {
	t.Helper()
	name, group, _ := strings.Cut(kind, ".")
	return &unstructured.Unstructured{Object: fixture.Body(t, fmt.Sprintf("{apiVersion: %s/v1, kind: %s, metadata: {name: a, generation: 2}, %s}", group, name, rest))}
}

// writeConditions turns words such as Ready=False:Reason into a field.
func writeConditions(words string) string {
	var all []string
	for word := range strings.FieldsSeq(words) {
		name, rest, _ := strings.Cut(word, "=")
		status, reason, _ := strings.Cut(rest, ":")
		all = append(all, fmt.Sprintf("{type: %s, status: %q, reason: %q}", name, status, reason))
	}
	return "conditions: [" + strings.Join(all, ", ") + "]"
}

func summarizeVerdict(v readiness.Verdict) string {
	switch {
	case v.State == readiness.Ready && v.IsPaused:
		return "suspended"
	case v.State == readiness.Ready:
		return "ready"
	case v.State == readiness.Failed:
		return "failed"
	case v.IsPaused:
		return "paused"
	case v.IsUnchecked:
		return "unchecked after " + v.EndsAfter.String()
	case v.EndsAfter > 0:
		return "fails after " + v.EndsAfter.String()
	default:
		return "waits"
	}
}

const (
	fails      = "fails after 1m0s"
	failsLate  = "fails after 5m0s"
	progresses = "unchecked after 2m0s"
	isSilent   = "unchecked after 5s"
)

// listOperatorCases has the verdict for each status, by kind.
func listOperatorCases() map[string]map[string]string {
	c := writeConditions
	const gateway = ".gateway.networking.k8s.io"
	return map[string]map[string]string{
		"Rollout.argoproj.io": {
			"": isSilent,
			"phase: Healthy, observedGeneration: '2'":   "ready",
			"phase: Healthy, observedGeneration: '1'":   progresses,
			"phase: Degraded, observedGeneration: '1'":  progresses,
			"phase: Paused, observedGeneration: '1'":    progresses,
			"phase: Degraded, abort: true":              "failed",
			"phase: Degraded, " + c("InvalidSpec=True"): fails,
			"phase: Paused": "paused",
			"phase: Progressing, canary: {currentStepAnalysisRunStatus: {status: Running}}":        "paused",
			"phase: Progressing, canary: {currentBackgroundAnalysisRunStatus: {status: Running}}":  "waits",
			"phase: Progressing, blueGreen: {prePromotionAnalysisRunStatus: {status: Successful}}": "waits",
		},
		"ServiceMonitor.monitoring.coreos.com": {"": "ready"},
		"Schedule.velero.io":                   {"phase: FailedValidation": fails},
		"Application.argoproj.io": {
			"": isSilent,
			"health: {status: Healthy}, sync: {status: Synced}":                "ready",
			"health: {status: Progressing}, sync: {status: Synced}":            "waits",
			"health: {status: Degraded}, sync: {status: Synced}":               failsLate,
			"health: {status: Suspended}, sync: {status: Synced}":              "paused",
			"health: {status: Missing}, sync: {status: OutOfSync}":             "paused",
			"health: {status: Healthy}, conditions: [{type: ComparisonError}]": failsLate,
		},
		"AnalysisRun.argoproj.io": {"phase: Successful": "ready", "phase: Running": "paused", "phase: Error": "failed"},
		"GatewayClass" + gateway:  {c("Accepted=True"): "ready", c("Accepted=False"): fails},
		"Gateway" + gateway: {
			"conditions: [{type: Accepted, status: Unknown, lastTransitionTime: '1970-01-01T00:00:00Z'}]":   isSilent,
			c("Accepted=True Programmed=False:AddressNotAssigned"):                                          progresses,
			c("Accepted=True Programmed=False:NoResources"):                                                 "waits",
			c("Programmed=False:AddressNotAssigned") + ", listeners: [{" + c("Conflicted=True") + "}]":      "waits",
			c("Accepted=False:UnsupportedAddress"):                                                          fails,
			c("Programmed=True") + ", listeners: [{" + c("Conflicted=False") + "}]":                         "ready",
			c("Programmed=True") + ", listeners: [{" + c("ResolvedRefs=False:InvalidCertificateRef") + "}]": "waits",
		},
		"HTTPRoute" + gateway: {
			"parents: []": isSilent,
			"parents: [{" + c("Accepted=True") + "}, {" + c("Accepted=False") + "}]":                                                                                       fails,
			"parents: [{conditions: [{type: Accepted, status: 'True', observedGeneration: 1}]}]":                                                                           progresses,
			"parents: [{conditions: [{type: Accepted, status: 'False', observedGeneration: 1}]}, {conditions: [{type: Accepted, status: 'True', observedGeneration: 2}]}]": "ready",
		},
		"Certificate.cert-manager.io": {
			c("Ready=True Issuing=True:Renewing"): "ready",
			c("Ready=False Issuing=True"):         "waits",
			c("Ready=False Issuing=False:Failed"): fails,
		},
		"CertificateRequest.cert-manager.io": {
			c("Ready=True"):          "ready",
			c("Ready=False:Pending"): "waits",
			c("Ready=False:Failed"):  failsLate,
			"conditions: [{type: Ready, status: 'False', reason: Pending, message: 'Issuer ca was not found'}]": failsLate,
		},
		"Issuer.cert-manager.io":                    {c("Ready=True"): "ready", c("Ready=False"): "waits"},
		"ExternalSecret.external-secrets.io":        {c("Ready=True"): "ready", c("Ready=False"): failsLate},
		"ClusterExternalSecret.external-secrets.io": {c("Ready=True"): "ready", c("Ready=True") + ", failedNamespaces: [{namespace: a}]": "waits"},
		"SealedSecret.bitnami.com":                  {c("Synced=True"): "ready", c("Synced=False"): fails, "observedGeneration: 1": "waits"},
		"Prometheus.monitoring.coreos.com": {
			c("Available=True Reconciled=True"):                       "ready",
			c("Available=Degraded Reconciled=True"):                   "waits",
			c("Available=True Reconciled=False"):                      fails,
			c("Available=True") + ", replicas: 2, updatedReplicas: 0": "waits",
		},
		"ScaledObject.keda.sh": {
			c("Ready=True Active=False"):   "ready",
			c("Ready=True Fallback=True"):  "waits",
			c("Ready=Unknown Paused=True"): "suspended",
			c("Ready=False"):               failsLate,
		},
		"Cluster.postgresql.cnpg.io": {
			"phase: Cluster in healthy state":   "ready",
			"phase: Failing over":               "waits",
			"phase: Waiting for user action":    "paused",
			"phase: Invalid cluster definition": fails,
		},
		"Database.postgresql.cnpg.io": {
			"applied: true":                         "ready",
			"applied: true, observedGeneration: 1":  "waits",
			"applied: false, observedGeneration: 1": failsLate,
		},
		"Kafka.kafka.strimzi.io": {
			c("Warning=True Ready=True"):                               "ready",
			c("NotReady=True:TimeoutException"):                        "waits",
			c("NotReady=True:InvalidResourceException"):                fails,
			c("ReconciliationPaused=True"):                             "paused",
			c("ReconciliationPaused=True") + ", observedGeneration: 1": "paused",
		},
		"KafkaRebalance.kafka.strimzi.io": {c("ProposalReady=True"): "paused", c("Ready=True"): "ready"},
		"Elasticsearch.elasticsearch.k8s.elastic.co": {
			"phase: Ready, health: yellow":          "ready",
			"phase: Ready, health: red":             "waits",
			"phase: ApplyingChanges, health: green": "waits",
			"phase: Invalid":                        fails,
		},
		"Kibana.kibana.k8s.elastic.co": {"health: green": "ready", "health: red": "waits"},
		"PackageRepository.deckhouse.io": {
			"phase: Active":                                   "waits",
			c("LastScanSucceeded=True"):                       "ready",
			c("LastScanSucceeded=False:PackagesFailed"):       "ready",
			c("LastScanSucceeded=False:PackageListingFailed"): fails,
		},
	}
}

func TestTableOfOperators(t *testing.T) {
	table, err := readOperators()
	require.NoError(t, err)
	untested := slices.Clone(table)
	for kind, cases := range listOperatorCases() {
		for status, want := range cases {
			live := newCustom(t, kind, "status: {"+status+"}")
			verdict := readiness.Of(live, ReadinessRules(Strategy{}, nil)...)
			assert.Equal(t, want, summarizeVerdict(verdict), "%s %s", kind, status)
			assert.NotContains(t, verdict.Reason, "self.", "%s %s", kind, status)
			untested = slices.DeleteFunc(untested, func(row operatorRow) bool { return selectsAny(row.Matchers, live.Object) })
		}
	}
	assert.Empty(t, untested)
}

func TestGeneralRulesForOtherKinds(t *testing.T) {
	c := writeConditions
	for want, statuses := range map[string][]string{
		"ready": {
			"", "phase: Running", "phase: WaitForFirstConsumer", "state: NoError", "phase: ProvisioningComplete", "lastPhase: Failed",
			c("Available=True Progressing=True:NewReplicaSetAvailable Degraded=False"),
			c("Ready=True BackupFailed=True"), c("Active=False"), c("Synced=False Synced=True"),
			c("IPsAvailable=Unknown"), c("Ready=True Uploaded=False:UploadFailed"), c("Degraded=False:SyncFailed"),
			"conditions: [{type: Synced, status: 'False', observedGeneration: 1}, {type: Available, status: 'True', observedGeneration: 2}]",
		},
		progresses: {
			"phase: Pending", "state: CREATE_IN_PROGRESS", "health: NotReady", "ready: false", "observedGeneration: '1', phase: Failed",
			"error: {message: busy}", "zones: {a: {state: Rejected}}",
			c("Available=False"), c("Synced=False:Pending"), c("DNSReady=False"), c("Uploaded=False:UploadFailed"), c("BackupFailed=True"),
			c("Degraded=True Progressing=True"), c("Available=True Progressing=True:ReplicaSetUpdated"),
		},
		fails: {
			"phase: Failed", "state: CREATE_FAILED", "health: {status: Degraded}",
			c("Ready=True Synced=False"), c("Degraded=True"), c("Available=False:InvalidSpec"), "listeners: [{" + c("Accepted=False") + "}]",
		},
		"waits":     {"phase: Failed, " + c("Ready=False"), "observedGeneration: 1, phase: Stopped", "phase: Stopped, " + c("Ready=False:InvalidSpec")},
		"failed":    {"phase: Stopped, " + c("Stalled=True"), "phase: RequiresApproval, " + c("Stalled=True")},
		"paused":    {"phase: RequiresApproval", c("Ready=False Paused=True"), "observedGeneration: 1, " + c("Paused=True")},
		"suspended": {"phase: Suspended"},
	} {
		for _, status := range statuses {
			assert.Equal(t, want, summarizeVerdict(readiness.Of(newCustom(t, "Widget.example.org", "status: {"+status+"}"))), status)
		}
	}
	assert.Equal(t, "paused", summarizeVerdict(readiness.Of(newCustom(t, "Widget.example.org", "spec: {suspend: true}, status: {observedGeneration: -1}"))))
}

func TestReasonQuotesTheOperator(t *testing.T) {
	for _, kind := range []string{"Widget.example.org", "Rollout.argoproj.io"} {
		live := newCustom(t, kind, "status: {phase: Degraded, message: disk is full}")
		assert.Equal(t, "phase Degraded: disk is full", readiness.Of(live, ReadinessRules(Strategy{}, nil)...).Reason)
	}
}

func TestOldGenerationHidesNoFailure(t *testing.T) {
	for _, kind := range []string{"Widget.example.org", "Rollout.argoproj.io", "Database.postgresql.cnpg.io"} {
		live := newCustom(t, kind, "status: {observedGeneration: 1, applied: false, phase: Degraded, message: disk is full}")
		assert.Contains(t, Judge{}.Decide(live).Reason, "disk is full", kind)
	}
}

func TestWordsAboutTheCurrentGenerationReplaceItsCounter(t *testing.T) {
	const current = ", observedGeneration: 2}"
	for conditions, want := range map[string]string{
		"{type: Ready, status: 'False', reason: Waiting, message: no quorum" + current:                                               "Ready=False: Waiting: no quorum",
		"{type: Resize, status: 'False', message: a volume can't shrink" + current:                                                   "Resize=False: a volume can't shrink",
		"{type: Progressing, status: 'True', message: busy" + current + ", {type: Degraded, status: 'True', message: full" + current: "Degraded=True: full",
		"{type: Ready, status: 'True', observedGeneration: 1}, {type: Valid, status: 'False', message: no size" + current:            "Valid=False: no size",
		"{type: Ready, status: 'False', message: old, observedGeneration: 1}":                                                        "",
		"{type: Ready, status: 'True', message: fine" + current:                                                                      "",
		"{type: Degraded, status: 'False', message: fine" + current:                                                                  "",
	} {
		status := "status: {observedGeneration: 1, conditions: [" + conditions + "]}"
		widget := newCustom(t, "Widget.example.org", status)
		for kind, verdict := range map[string]readiness.Verdict{
			"general rules": Judge{}.Decide(widget),
			"table":         Judge{}.Decide(newCustom(t, "Rollout.argoproj.io", status)),
			"wait rule":     WaitRule{ObservedGeneration: true}.judge(widget.Object),
		} {
			assert.Equal(t, readiness.Waiting, verdict.State, "%s %s", kind, conditions)
			if want == "" {
				assert.Contains(t, verdict.Reason, "generation", "%s %s", kind, conditions)
				continue
			}
			assert.Equal(t, want, verdict.Reason, kind)
		}
	}
	first := newCustom(t, "Widget.example.org", "status: {observedGeneration: -1, conditions: [{type: Ready, status: 'False', message: no source"+current+"]}")
	assert.Equal(t, "Ready=False: no source", Judge{}.Decide(first).Reason)
}

func TestApplicationIsJudgedByItsCurrentSource(t *testing.T) {
	const spec = "spec: {source: {path: new, directory: {recurse: false}}, syncPolicy: {automated: {}}}, "
	sync := func(state, path string) string {
		return "sync: {status: " + state + ", comparedTo: {source: {path: " + path + "}}}, "
	}
	operation := func(phase, path string) string {
		return "operationState: {phase: " + phase + ", message: said, syncResult: {source: {path: " + path + "}}}"
	}
	const healthy = "health: {status: Healthy}, "
	const degraded = "health: {status: Degraded}, resources: [{kind: Deployment, name: web, health: {status: Degraded}}], "
	for _, c := range []struct{ status, want, quote string }{
		{healthy + sync("Synced", "new") + operation("Succeeded", "new"), "ready", ""},
		{healthy + sync("Synced", "old") + operation("Succeeded", "old"), "waits", "hasn't compared"},
		{degraded + sync("Synced", "old") + operation("Failed", "old"), "waits", "hasn't compared"},
		{healthy + sync("OutOfSync", "new") + operation("Succeeded", "old"), "paused", "sync window"},
		{healthy + sync("OutOfSync", "new") + operation("Succeeded", "new"), "ready", ""},
		{healthy + sync("OutOfSync", "new") + operation("Running", "new"), "waits", "said"},
		{healthy + sync("Synced", "new") + operation("Failed", "new"), "failed", "said"},
		{healthy + sync("Synced", "new") + operation("Failed", "old"), "ready", ""},
		{degraded + sync("Synced", "new") + operation("Succeeded", "new"), failsLate, "Deployment web is Degraded"},
		{healthy + sync("OutOfSync", "new") + "reconciledAt: '2027-01-01T10:00:00Z', operationState: {phase: Succeeded, finishedAt: '2027-01-01T10:00:05Z'}", "waits", ""},
	} {
		verdict := Judge{}.Decide(newCustom(t, "Application.argoproj.io", spec+"status: {"+c.status+"}"))
		assert.Equal(t, c.want, summarizeVerdict(verdict), c.status)
		assert.Contains(t, verdict.Reason, c.quote, c.status)
	}
}

func TestApplicationIsReadyAlthoughItsStatusLacksNulls(t *testing.T) {
	for compared, want := range map[string]string{
		"{valuesObject: {a: 1}}":                 "ready",
		"{valuesObject: {a: 1, probe: null}}":    "ready",
		"{valuesObject: {a: 1, probe: {b: 2}}}":  "waits",
		"{valuesObject: {a: 1}, newFlag: true}":  "waits",
		"{valuesObject: {a: 1}, enabled: false}": "waits",
	} {
		live := newCustom(t, "Application.argoproj.io", "spec: {source: {helm: {valuesObject: {a: 1, probe: null}, newFlag: false}}}, "+
			"status: {health: {status: Healthy}, sync: {status: Synced, comparedTo: {source: {helm: "+compared+"}}}}")
		assert.Equal(t, want, summarizeVerdict(Judge{}.Decide(live)), compared)
	}
}

func TestRuleOfTheUserWinsOverTheTable(t *testing.T) {
	own := ruleSet(t, `waitRules:
- resourceMatchers: [apiGroupKindMatcher: {apiGroup: argoproj.io, kind: Rollout}]
  cel: {ready: "self.status.phase == 'Degraded'", paused: "self.status.phase == 'Healthy'", failed: "self.status.phase == 'Paused'", timeout: 5m}
`).WaitRules
	for phase, want := range map[string]string{"Degraded": "ready", "Healthy": "paused", "Paused": failsLate} {
		verdict := readiness.Of(newCustom(t, "Rollout.argoproj.io", "status: {phase: "+phase+"}"), ReadinessRules(Strategy{}, own)...)
		assert.Equal(t, want, summarizeVerdict(verdict), phase)
		assert.Equal(t, readiness.FromRule, verdict.Source)
	}
}

func TestPauseIsNamedOnce(t *testing.T) {
	live := newCustom(t, "Rollout.argoproj.io", "status: {phase: Paused, message: CanaryPauseStep}")
	assert.Equal(t, "paused: CanaryPauseStep", readiness.Of(live, ReadinessRules(Strategy{}, nil)...).Describe())
}
