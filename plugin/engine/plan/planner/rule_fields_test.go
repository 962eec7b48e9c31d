package planner

import (
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestRulesThatLeaveFields(t *testing.T) {
	const ownsCount = `{"f:spec":{"f:replicas":{}}}`
	const autoscaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a, namespace: shop}, " +
		"spec: {maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}}"
	ours := map[string]string{"tazuna/Apply": ownsCount}
	scaled := map[string]string{"kube-controller-manager/Update/scale": ownsCount}
	hadSix := []change{func(s *subject) { s.earlierCount = fields.Value{V: int64(6), OK: true} }}
	size := func(n string) string { return "spec: {resources: {requests: {storage: " + n + "}}}" }
	const keepsSize = "leave .spec.resources.requests.storage; remark"
	withRules := func(text string) []change { return []change{func(s *subject) { s.planner.Rules = ruleSet(t, text) }} }
	const all = "resourceMatchers: [allMatcher: {}]"
	runRuleCases(t, map[string]ruleCase{
		"a count without an autoscaler": {rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 2}", live: "spec: {replicas: 5}", owners: ours},
		"an autoscaler in the files": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 2}", live: "spec: {replicas: 5}",
			given: []change{func(s *subject) { s.scaled = true }}, want: "leave .spec.replicas; note",
		},
		"a departing autoscaler": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 2}", live: "spec: {replicas: 5}",
			given: []change{func(s *subject) { s.losesAutoscaler = true }}, want: "overrule",
		},
		"the count from before a failed run": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 3}", live: "spec: {replicas: 1}", owners: scaled,
			given: hadSix, want: "overrule; send .spec.replicas=6",
		},
		"that count is still there": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 3}", live: "spec: {replicas: 6}",
			given: hadSix, want: "leave .spec.replicas",
		},
		"a person has scaled during the run": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 3}", live: "spec: {replicas: 9}",
			owners: map[string]string{"kubectl/Update/scale": ownsCount}, given: hadSix, want: "leave .spec.replicas",
		},
		"an autoscaler has raised it": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 3}", live: "spec: {replicas: 9}", owners: scaled,
			given: hadSix, want: "overrule; send .spec.replicas=6",
		},
		"a higher count without a manager": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {}", live: "spec: {replicas: 9}",
			given: hadSix, want: "leave .spec.replicas",
		},
		"a lower count without a manager": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {}", live: "spec: {replicas: 1}",
			given: hadSix, want: "overrule; send .spec.replicas=6",
		},
		"a stop without a manager": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {replicas: 3}", live: "spec: {replicas: 0}",
			given: hadSix, want: "leave .spec.replicas",
		},
		"the files hand the count over": {
			rule: leaveReplicas, kind: deploymentKind, desired: "spec: {}", applied: "spec: {replicas: 3}", live: "spec: {replicas: 3}",
			owners: ours, others: autoscaler, want: "exempt .spec.replicas; note; send .spec.replicas=3",
		},
		"an expanded PVC":       {rule: leaveExpandedSize, kind: claimKind, desired: size("1Gi"), applied: size("1Gi"), live: size("2Gi"), want: keepsSize},
		"the files shrink it":   {rule: leaveExpandedSize, kind: claimKind, desired: size("1Gi"), applied: size("2Gi"), live: size("2Gi")},
		"a rollback shrinks it": {rule: keepClaimSize, kind: claimKind, desired: size("1Gi"), applied: size("2Gi"), live: size("2Gi"), want: keepsSize},
		"a rollback expands it": {rule: keepClaimSize, kind: claimKind, desired: size("3Gi"), applied: size("2Gi"), live: size("2Gi")},
		"our dropped status": {
			rule: leaveStatus, kind: customKind, desired: "spec: {}", live: "status: {a: 1}",
			owners: map[string]string{"tazuna/Apply": `{"f:status":{"f:a":{}}}`}, want: "leave .status",
		},
		"the status of others": {rule: leaveStatus, kind: customKind, desired: "spec: {}", live: "status: {a: 1}"},
		"an unchanged status":  {rule: revealStatus, kind: customKind, desired: "status: {a: 1}", applied: "status: {a: 1}", live: "status: {a: 2}", want: "exempt .status; ignore .status.a"},
		"a changed status":     {rule: revealStatus, kind: customKind, desired: "status: {a: 3}", applied: "status: {a: 1}", live: "status: {a: 2}", want: "applied .status.a=2"},
		"a rule that removes": {
			rule: applyRebaseRules, kind: configMapKind, desired: "data: {a: x}", live: "data: {}",
			given: withRules("rebaseRules: [{path: [data, a], type: remove, " + all + "}]"), want: "-send .data.a=x",
		},
		"a rule that copies": {
			rule: applyRebaseRules, kind: configMapKind, desired: "data: {a: x}", live: "data: {a: z}",
			given: withRules("rebaseRules: [{path: [data, a], type: copy, sources: [existing], " + all + "}]"), want: "leave .data.a",
		},
		"an excluded field": {
			rule: findIgnoredFields, kind: configMapKind, desired: "data: {a: x}", applied: "data: {a: x}", live: "data: {a: z}",
			given: withRules("diffAgainstLastAppliedFieldExclusionRules: [{path: [data, a], " + all + "}]"), want: "exempt .data.a; ignore .data.a",
		},
		"an edit that a rollback keeps": {
			rule: keepHandEdits, kind: configMapKind, desired: "data: {a: x}", applied: "data: {a: x}", live: "data: {a: z}",
			given: []change{func(s *subject) { s.keepsEdits = true }}, want: "edit .data.a; -applied .data.a=x; -send .data.a=x",
		},
		"an edit that a rollback undoes": {
			rule: keepHandEdits, kind: configMapKind, desired: "data: {a: w}", applied: "data: {a: x}", live: "data: {a: z}",
			given: []change{func(s *subject) { s.keepsEdits = true }},
		},
	})
}

func TestRulesThatRewrite(t *testing.T) {
	env := func(items string) string {
		return "spec: {template: {spec: {containers: [{name: c, env: [" + items + "]}]}}}"
	}
	idle := env("{name: A, value: old}, {name: A, value: new}")
	used := env("{name: A, value: old}, {name: A, value: $(A)}")
	const dropped = "-send .spec.template.spec.containers[].env[].value=old"
	const restarts = "send .spec.template.metadata.annotations." + plan.RestartsAnnotation
	const kapp = "spec: {selector: {app: a, kapp.k14s.io/app: '1'}}"
	adopt := []change{func(s *subject) { s.planner.AdoptApplied = true }}
	atomicMap := func(s *subject) {
		s.comparison.schema = openapi.DefinedSchema(fixture.Body(t, "{apiVersion: v1, kind: Definition, metadata: {name: a}, spec: {versions: [{name: v1, served: true, schema: {openAPIV3Schema: {type: object, properties: "+
			"{spec: {type: object, x-kubernetes-map-type: atomic, additionalProperties: {type: string}}}}}}]}}"), "v1")
	}
	runRuleCases(t, map[string]ruleCase{
		"kapp's label in a selector": {rule: keepKappLabels, kind: serviceKind, desired: "spec: {selector: {app: a}}", live: kapp, want: "send .spec.selector.kapp.k14s.io/app=1"},
		"--drop-kapp-labels": {
			rule: keepKappLabels, kind: serviceKind, desired: "spec: {selector: {app: a}}", live: kapp,
			given: []change{func(s *subject) { s.planner.DropKappLabels = true }},
		},
		"a repeat in a new object":         {rule: repeatedItems{}.dropInNew, kind: deploymentKind, desired: idle, want: dropped},
		"a new repeat":                     {rule: repeatedItems{}.dropInExisting, kind: deploymentKind, desired: idle, live: env(""), want: dropped},
		"a live repeat":                    {rule: repeatedItems{}.dropInExisting, kind: deploymentKind, desired: idle, applied: idle, live: idle, want: "patch"},
		"a rollback to a repeat that acts": {rule: repeatedItems{restoresAll: true}.dropInExisting, kind: deploymentKind, desired: used, live: env(""), want: "patch; repeats"},
		"an earlier restart": {
			rule: countRestarts, kind: deploymentKind, desired: "spec: {}",
			live: "spec: {template: {metadata: {annotations: {" + plan.RestartsAnnotation + ": '2'}}}}", want: restarts + "=2",
		},
		"a planned restart": {
			rule: countRestarts, kind: deploymentKind, desired: "spec: {}", live: "spec: {}",
			given: []change{func(s *subject) { s.Restart.Count = new(1) }}, want: restarts + "=1",
		},
		"a key of a controller": {
			rule: keepAddedKeys, kind: customKind, desired: "spec: {a: x}", live: "spec: {a: x, b: z}",
			owners: map[string]string{"operator/Update": `{"f:spec":{}}`}, given: []change{atomicMap}, want: "send .spec.b=z",
		},
		"a key of a person": {
			rule: keepAddedKeys, kind: customKind, desired: "spec: {a: x}", live: "spec: {a: x, b: z}",
			owners: map[string]string{"kubectl-edit/Update": `{"f:spec":{}}`}, given: []change{atomicMap},
		},
		"a default that Argo CD has removed": {
			rule: acceptArgoDefaults, kind: "apiVersion: argoproj.io/v1alpha1, kind: Application",
			desired: "spec: {syncPolicy: {automated: {prune: false}}}", live: "spec: {syncPolicy: {automated: {}}}",
			want: "-send .spec.syncPolicy.automated.prune=false",
		},
		"a Service that stops being headless": {
			rule: releaseHeadless, kind: serviceKind, desired: "spec: {}", applied: "spec: {clusterIP: None}", live: "spec: {clusterIP: None}",
			given: []change{edit([]fields.Edit{{Path: clusterIPPath(), To: fields.Some("None")}}, nil)}, want: "-send .spec.clusterIP=None",
		},
		"a mark of Flux": {
			rule: takeTrackingMarks, kind: configMapKind, desired: "data: {}", live: "metadata: {labels: {" + helm.FluxNameLabel + ": a}}",
			owners: map[string]string{"helm-controller/Update": `{"f:metadata":{"f:labels":{"f:` + helm.FluxNameLabel + `":{}}}}`}, given: adopt, want: "adopts",
		},
		"the fields of another deployer": {
			rule: takeDeployedFields, kind: configMapKind, desired: "data: {a: x}", live: "data: {a: x, b: z}",
			owners: map[string]string{"Terraform/Apply": `{"f:data":{"f:a":{},"f:b":{}}}`}, given: adopt, want: "adopts; note",
		},
		"another deployer without --adopt": {
			rule: takeDeployedFields, kind: configMapKind, desired: "data: {a: x}", live: "data: {a: x}",
			owners: map[string]string{"Terraform/Apply": `{"f:data":{"f:a":{}}}`},
		},
	})
}

func TestRulesThatCompareAgain(t *testing.T) {
	const policyKind = "apiVersion: networking.k8s.io/v1, kind: NetworkPolicy"
	const writer = "spec: {replicas: 1, template: {spec: {containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}]}], " +
		"volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}}"
	const recreates = "note; send .spec.strategy.type=Recreate"
	claim := func(mode string) string {
		return "{" + claimKind + ", metadata: {name: data, namespace: shop}, spec: {accessModes: [" + mode + "]}}"
	}
	update := func(s *subject) {
		s.SetOp(plan.OpUpdate, "")
		s.Diff.FullAfter = s.Desired.Body
		s.Differences = []plan.Difference{{At: fields.Path([]string{"spec", "template", "spec", "hostname"}), Verdict: plan.VerdictChange}}
	}
	runRuleCases(t, map[string]ruleCase{
		"a new writer":          {rule: createSingleWriter, kind: deploymentKind, desired: writer, others: claim("ReadWriteOnce"), want: recreates},
		"a new shared writer":   {rule: createSingleWriter, kind: deploymentKind, desired: writer, others: claim("ReadWriteMany")},
		"an unchanged writer":   {rule: Handovers{}.chooseStrategy, kind: deploymentKind, desired: writer, live: writer, others: claim("ReadWriteOnce")},
		"a rollout of a writer": {rule: Handovers{}.chooseStrategy, kind: deploymentKind, desired: writer, live: writer, others: claim("ReadWriteOnce"), given: []change{update}, want: "again"},
		"its second comparison": {rule: keepSingleWriter, kind: deploymentKind, desired: writer, live: writer, given: []change{compareAgain(lesson{needsRecreate: true})}, want: recreates},
		"an earlier Recreate": {
			rule: keepSingleWriter, kind: deploymentKind, desired: writer, live: "spec: {strategy: {type: Recreate}}", others: claim("ReadWriteOnce"),
			owners: map[string]string{"tazuna/Apply": `{"f:spec":{"f:strategy":{"f:type":{}}}}`}, want: recreates,
		},
		"a first egress rule":  {rule: fitPolicyTypes, kind: policyKind, desired: "spec: {egress: [{}]}", live: "spec: {policyTypes: [Ingress]}", given: []change{update}, want: "again"},
		"a second egress rule": {rule: fitPolicyTypes, kind: policyKind, desired: "spec: {egress: [{}, {}]}", live: "spec: {egress: [{}]}", given: []change{update}},
		"the fitting types": {
			rule: derivePolicyTypes, kind: policyKind, desired: "spec: {}", live: "spec: {policyTypes: [Ingress, Egress]}",
			given: []change{compareAgain(lesson{policyTypes: []any{"Ingress"}})}, want: "overrule; send .spec.policyTypes[]=Ingress",
		},
	})
}
