package printertest

import (
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

const deploymentLive = `
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    example.com/team.name: blue
  labels: {app: web}
  name: web
  namespace: shop
spec:
  replicas: 5
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - image: web:1
        name: app
        ports:
        - containerPort: 80
          protocol: TCP
      - image: log:hand
        name: logs
      nodeSelector: {disk: ssd}
`

const deploymentWanted = `
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    example.com/injected: "yes"
    example.com/team.name: red
  labels: {app: web}
  name: web
  namespace: shop
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - image: web:2
        name: app
        ports:
        - containerPort: 80
          protocol: TCP
      - image: log:7
        name: logs
      nodeSelector: {disk: ssd}
      serviceAccountName: web
`

// DriftedDeployment has one difference of every kind that a block shows.
func DriftedDeployment(t testing.TB) report.Object {
	return report.Object{
		APIVersion: "apps/v1",
		Kind:       "Deployment",
		Namespace:  "shop",
		Name:       "web",
		Op:         plan.OpUpdate,
		WaitTo:     "reconcile",
		State:      "ongoing",
		Info:       "1 of 5 replicas are ready since the last rollout started",
		Created:    MinutesAgo(60 * 24 * 9),
		Before:     Body(t, deploymentLive),
		After:      Body(t, deploymentWanted),
		Differences: []plan.Difference{
			{Path: ".metadata.annotations.example.com/injected", Verdict: plan.VerdictServer, Desired: "yes", HasDesired: true},
			{
				Path:       ".metadata.annotations.example.com/team.name",
				Verdict:    plan.VerdictChange,
				Live:       "blue",
				HasLive:    true,
				Desired:    "red",
				HasDesired: true,
				Authors:    []compare.Author{{Manager: "tazuna", Operation: "Apply"}},
			},
			{
				Path:       ".spec.replicas",
				Verdict:    plan.VerdictDrift,
				Live:       int64(5),
				HasLive:    true,
				Desired:    int64(2),
				HasDesired: true,
				Authors:    []compare.Author{{Manager: "kube-controller", Operation: "Update", Subresource: "scale", Time: MinutesAgo(30)}},
			},
			{
				Path:       `.spec.template.spec.containers[name="app"].image`,
				Verdict:    plan.VerdictChange,
				Live:       "web:1",
				HasLive:    true,
				Desired:    "web:2",
				HasDesired: true,
			},
			{
				Path:       `.spec.template.spec.containers[name="logs"].image`,
				Verdict:    plan.VerdictDrift,
				Live:       "log:hand",
				HasLive:    true,
				Desired:    "log:7",
				HasDesired: true,
				Authors:    []compare.Author{Author("kubectl-edit"), Author("a manager, last write 1999")},
			},
			{
				Path:    ".spec.template.spec.nodeSelector.disk",
				Verdict: plan.VerdictRelease,
				Live:    "ssd",
				HasLive: true,
				Authors: []compare.Author{Author("scheduler")},
			},
			{
				Path:          ".spec.template.spec.serviceAccountName",
				Verdict:       plan.VerdictDrift,
				Desired:       "web",
				HasDesired:    true,
				AuthorUnknown: true,
			},
		},
		Notes: []string{"selectors are left alone"},
	}
}

// SimpleService is an update of one line.
func SimpleService(t testing.TB) report.Object {
	text := func(port string) string {
		return "apiVersion: v1\nkind: Service\nmetadata: {name: simple-app, namespace: default}\n" +
			"spec:\n  ports:\n  - port: 80\n    targetPort: " + port + "\n  selector:\n    simple-app: \"\"\n"
	}
	return report.Object{
		APIVersion: "v1",
		Kind:       "Service",
		Namespace:  "default",
		Name:       "simple-app",
		Op:         plan.OpUpdate,
		OpStrategy: "fallback on replace",
		WaitTo:     "reconcile",
		State:      "ok",
		Created:    MinutesAgo(3),
		Before:     Body(t, text("80")),
		After:      Body(t, text("81")),
	}
}

// CreatedConfigMap is a new object.
func CreatedConfigMap(t testing.TB) report.Object {
	return report.Object{
		APIVersion: "v1",
		Kind:       "ConfigMap",
		Namespace:  "default",
		Name:       "simple-app",
		Op:         plan.OpCreate,
		WaitTo:     "reconcile",
		After:      Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: simple-app, namespace: default}\ndata: {a: \"1\"}\n"),
	}
}

// DeletedRole is a deletion.
func DeletedRole(t testing.TB) report.Object {
	return report.Object{
		APIVersion: "rbac.authorization.k8s.io/v1",
		Kind:       "ClusterRole",
		Name:       "old",
		Op:         plan.OpDelete,
		WaitTo:     "delete",
		State:      "ok",
		Created:    MinutesAgo(60 * 24 * 400),
		Before:     Body(t, "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: old}\nrules: []\n"),
	}
}

// RefusedDeployment is an object with conflicts.
func RefusedDeployment() report.Object {
	return report.Object{
		APIVersion: "apps/v1",
		Kind:       "Deployment",
		Namespace:  "shop",
		Name:       "scaled",
		Op:         plan.OpRefuse,
		Reason:     "other managers own fields with other values",
		Created:    MinutesAgo(60 * 5),
		Differences: []plan.Difference{
			{
				Path:       ".spec.replicas",
				Verdict:    plan.VerdictConflict,
				Live:       int64(7),
				HasLive:    true,
				Desired:    int64(2),
				HasDesired: true,
				Authors:    []compare.Author{{Manager: "operator", Operation: "Apply", Time: MinutesAgo(5)}},
			},
			{Path: ".metadata.labels.x", Verdict: plan.VerdictChange, Desired: "y", HasDesired: true},
		},
	}
}

func blockedObjects() []report.Object {
	return []report.Object{
		{
			APIVersion: "batch/v1",
			Kind:       "Job",
			Namespace:  "shop",
			Name:       "migrate",
			Op:         plan.OpBlocked,
			Reason:     "Job.batch \"migrate\" is invalid:\nspec.template: field is immutable",
			Differences: []plan.Difference{{
				Path:       ".spec.template",
				Verdict:    plan.VerdictImmutable,
				Live:       map[string]any{"image": "a<b"},
				HasLive:    true,
				Desired:    map[string]any{"image": "c"},
				HasDesired: true,
			}},
		},
		{
			APIVersion: "v1",
			Kind:       "PersistentVolumeClaim",
			Namespace:  "shop",
			Name:       "data",
			Op:         plan.OpBlocked,
			Differences: []plan.Difference{{
				Path:       ".spec.storageClassName",
				Verdict:    plan.VerdictImmutable,
				Live:       "slow",
				HasLive:    true,
				Desired:    "fast",
				HasDesired: true,
			}},
		},
		{
			APIVersion: "v1",
			Kind:       "ConfigMap",
			Namespace:  "shop",
			Name:       "broken",
			Op:         plan.OpError,
			Reason:     "get ConfigMap shop/broken: the server timed out",
		},
	}
}

// SampleReport contains every operation once.
func SampleReport(t testing.TB) *report.Plan {
	hidden := plan.Difference{
		Path:       ".spec.clusterIP",
		Verdict:    plan.VerdictIneffective,
		Live:       "10.0.0.1",
		HasLive:    true,
		Desired:    "None",
		HasDesired: true,
	}
	r := &report.Plan{
		APIVersion: plan.APIVersion,
		Kind:       report.Kind,
		Context:    "kind",
		Server:     "https://127.0.0.1:6443",
		Objects: []report.Object{
			SimpleService(t), CreatedConfigMap(t), DriftedDeployment(t), DeletedRole(t), RefusedDeployment(),
			{
				APIVersion: "v1",
				Kind:       "ConfigMap",
				Namespace:  "shop",
				Name:       "adopted",
				Op:         plan.OpAdopt,
				Before:     Body(t, "kind: ConfigMap"),
				After:      Body(t, "kind: ConfigMap"),
			},
			{
				APIVersion: "v1",
				Kind:       "Service",
				Namespace:  "shop",
				Name:       "same",
				Hidden:     []plan.Difference{hidden},
				Before:     Body(t, "kind: Service"),
				After:      Body(t, "kind: Service"),
			},
			{
				APIVersion: "batch/v1",
				Kind:       "Job",
				Namespace:  "shop",
				Name:       "once",
				Op:         plan.OpReplace,
				Unverified: "admission webhook \"w.example.com\" has no dry-run",
				Before:     Body(t, "kind: Job\nspec: {a: 1}"),
				After:      Body(t, "kind: Job\nspec: {a: 2}"),
			},
		},
		Leftover: []plan.Leftover{
			{Manifest: "shop", APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "gone"},
			{Manifest: "shop", APIVersion: "v1", Kind: "Namespace", Name: "old", Reason: "a Namespace needs --prune-protected"},
		},
		RecordOnly: []report.RecordOnly{{Manifest: "base", Reason: "the bodies of the record were lost"}},
		Summary: report.Summary{
			Create:     1,
			Delete:     1,
			Update:     2,
			Adopt:      1,
			Replace:    1,
			Refused:    1,
			Blocked:    2,
			Failed:     1,
			Hidden:     1,
			Leftover:   2,
			Reconcile:  3,
			WaitGone:   1,
			RecordOnly: 1,
		},
	}
	r.Objects = append(r.Objects, blockedObjects()...)
	return Restored(r)
}
