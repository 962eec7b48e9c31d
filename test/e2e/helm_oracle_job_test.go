package e2e

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// The reasons for which the job of the guide stops.
const (
	helmFails   = "helm-failure"
	deletesData = "data"
)

// jobOptions finds the flags of the guide's job that follow its chart and values.
var jobOptions = regexp.MustCompile(`--values prod.yaml\n +--view changes (.+)\n`)

// runGuideJob runs the job of the guide "Keep Helm" with JSON as its view. It returns the types of the warnings.
func (p *player) runGuideJob(t *testing.T, flags []string) sets.Set[string] {
	t.Helper()
	guide, err := os.ReadFile(filepath.Join(repository(t), "docs", "guides", "keep-helm.md"))
	require.NoError(t, err)
	options := jobOptions.FindSubmatch(guide)
	require.NotNil(t, options, "the guide has no job")
	command := []string{"diff", p.namespace, "--from", "helm", "--chart", p.chart, "-o", "json"}
	job := p.tazuna(t, slices.Concat(command, flags, strings.Fields(string(options[1])))...)
	var shown struct {
		Remarks, Effects []struct{ Type, Severity string }
	}
	require.NoError(t, json.Unmarshal([]byte(job.stdout), &shown), job.stderr)
	reasons := sets.New[string]()
	for _, f := range slices.Concat(shown.Remarks, shown.Effects) {
		if f.Severity == "warning" {
			reasons.Insert(f.Type)
		}
	}
	require.Equal(t, len(reasons) > 0, job.code != 0, job.stderr)
	return reasons
}

// checkGuideJob runs the job, and then Helm. The job must warn of a failure exactly if Helm fails. If Helm finishes,
// the job must warn of data exactly if Helm deletes some.
func (p *player) checkGuideJob(t *testing.T, flags []string, runHelm func() result) (sets.Set[string], result) {
	t.Helper()
	before := p.listData(t)
	reasons := p.runGuideJob(t, flags)
	done := runHelm()
	require.Equal(t, reasons.Has(helmFails), done.code != 0, "the job warns of %v, and Helm says: %s", reasons, done.stderr)
	if !reasons.Has(deletesData) {
		require.Empty(t, before.Difference(p.listData(t)), "Helm has deleted data")
		return reasons, done
	}
	for begun := time.Now(); done.code == 0 && p.listData(t).IsSuperset(before); time.Sleep(waitPause) {
		require.Less(t, time.Since(begun), time.Minute, "Helm has deleted no data")
	}
	return reasons, done
}

// listData returns the PVCs and Queues that aren't being deleted, also not with their Namespace or CRD.
func (p *player) listData(t *testing.T) sets.Set[types.UID] {
	t.Helper()
	isAlive := func(u *unstructured.Unstructured) bool { return u.GetDeletionTimestamp() == nil }
	found := sets.New[types.UID]()
	for _, place := range []struct{ homeResource, home, resource, namespace string }{
		{"namespaces.v1.", p.namespace, "persistentvolumeclaims.v1.", p.namespace},
		{"namespaces.v1.", p.second.namespace, "persistentvolumeclaims.v1.", p.second.namespace},
		{"customresourcedefinitions.v1.apiextensions.k8s.io", "queues." + p.group(), "queues.v1." + p.group(), ""},
	} {
		homes, _ := schema.ParseResourceArg(place.homeResource)
		home, err := p.client.Resource(*homes).Get(t.Context(), place.home, metav1.GetOptions{})
		if apierrors.IsNotFound(err) || (err == nil && !isAlive(home)) {
			continue
		}
		require.NoError(t, err)
		resource, _ := schema.ParseResourceArg(place.resource)
		list, err := p.client.Resource(*resource).Namespace(place.namespace).List(t.Context(), metav1.ListOptions{})
		if apierrors.IsNotFound(err) { // the CRD was deleted meanwhile
			continue
		}
		require.NoError(t, err)
		for _, u := range list.Items {
			if isAlive(&u) {
				found.Insert(u.GetUID())
			}
		}
	}
	return found
}

// riskyChart renders one more object for each of its values.
const riskyChart = `{{- $v := .Values }}
{{- define "marks" }}
  annotations:
    {{- with .hook }}
    helm.sh/hook: {{ . }}
    {{- end }}
    {{- with .policy }}
    helm.sh/hook-delete-policy: {{ . }}
    {{- end }}
    {{- if .keep }}
    helm.sh/resource-policy: keep
    {{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {mode: {{ $v.mode | default "a" }}}
immutable: {{ $v.immutable | default false }}
{{- with $v.extra }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: extra
  {{- include "marks" . }}
{{- end }}
{{- with $v.job }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  {{- include "marks" . }}
spec:
  backoffLimit: 0
  template:
    {{- if .fails }}
    metadata: {annotations: {standin.tazuna.dev/fail: "1"}}
    {{- end }}
    spec: {restartPolicy: Never, containers: [{name: job, image: "job:{{ .tag | default 1 }}"}]}
{{- end }}
{{- with $v.pvc }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  namespace: {{ $.Release.Namespace }}{{ .suffix }}
  {{- include "marks" . }}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
{{- if $v.namespace }}
---
{apiVersion: v1, kind: Namespace, metadata: {name: {{ .Release.Namespace }}-second}}
{{- end }}
{{- if $v.crd }}
---
{{ .Files.Get "queues.yaml" }}
{{- end }}
{{- with $v.queue }}
---
{apiVersion: GROUP/{{ . }}, kind: Queue, metadata: {name: orders}}
{{- end }}
`

const queuesDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.GROUP}
spec:
  group: GROUP
  scope: Namespaced
  names: {kind: Queue, plural: queues}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
  - {name: v1beta1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}
`

// riskyUpgrade is the last upgrade of a release. Its history has commands of a shell, which may use the functions
// of riskyFunctions.
type riskyUpgrade struct {
	history, values string
	// want is the reason that stops the job. With isOnlyClientSide or isOnlyServerSide, the other method passes.
	want                               string
	isOnlyClientSide, isOnlyServerSide bool
	// needsLegacyWait is for a hook that replaces an object with a finalizer. Helm 4's default wait may end before
	// that object is deleted. Helm then applies the hook to the old object, and fails when it disappears.
	needsLegacyWait bool
}

const riskyFunctions = `release() { helm upgrade --install $NAMESPACE $CHART --server-side=$METHOD --set "${1:-mode=a}" --timeout 1m; }
await() { for _ in $(seq 300); do eval "$1" && return; sleep 0.2; done; return 1; }
lists() { kubectl get --raw /apis/$GROUP/$1 | grep -q Queue; }
define() { kubectl create -f $CHART/queues.yaml; await 'lists v1beta1'; }
unserve() {
	kubectl patch crd queues.$GROUP --type json -p '[{"op": "replace", "path": "/spec/versions/1/served", "value": false}]'
	await '! lists v1beta1'
}
`

func listRiskyUpgrades() map[string]riskyUpgrade {
	const (
		job       = "job.hook=pre-upgrade,job.policy=hook-succeeded"
		failedJob = "release; release " + job + ",job.fails=true && exit 1; true"
		staying   = "job.hook=pre-upgrade,job.policy=hook-failed"
		keptPVC   = "pvc.keep=true,pvc.suffix=-second"
		addQueue  = `; await 'lists v1'; echo "{apiVersion: $GROUP/v1, kind: Queue, metadata: {name: own}}" | kubectl create -f -`
	)
	return map[string]riskyUpgrade{
		"immutable field":      {history: "release immutable=true", values: "immutable=true,mode=b", want: helmFails},
		"conflict":             {history: `release; kubectl patch configmap settings -p '{"data": {"mode": "x"}}'`, values: "mode=b", want: helmFails, isOnlyServerSide: true},
		"foreign object":       {history: "release; kubectl create configmap extra", values: "extra.is=true", want: helmFails},
		"hook becomes object":  {history: "release extra.hook=pre-install", values: "extra.is=true", want: helmFails},
		"corrected hook":       {history: failedJob, values: job, want: helmFails},
		"failed hook again":    {history: failedJob, values: job + ",job.fails=true", want: helmFails},
		"replaced failed hook": {history: failedJob, values: "job.hook=pre-upgrade"},
		"completed hook":       {history: "release; release " + staying, values: staying, want: helmFails, isOnlyClientSide: true},
		"changed hook":         {history: "release; release " + staying, values: staying + ",job.tag=2", want: helmFails},
		"hook over an object":  {history: "release; kubectl create configmap extra", values: "extra.hook=post-upgrade,extra.policy=hook-failed", want: helmFails, isOnlyClientSide: true},
		"stored API version":   {history: "define; release queue=v1beta1; unserve", values: "queue=v1", want: helmFails},
		"new API version":      {history: "define; unserve; release", values: "queue=v1beta1", want: helmFails},
		"served API versions":  {history: "define; release queue=v1beta1", values: "queue=v1"},
		"CRD with its object":  {history: "release", values: "crd=true,queue=v1", want: helmFails},
		"PVC":                  {history: "release pvc.is=true", values: "mode=b", want: deletesData},
		"kept PVC":             {history: "release pvc.is=true; kubectl annotate pvc data helm.sh/resource-policy=keep", values: "mode=b"},
		"PVC of a hook":        {history: "release pvc.hook=pre-install", values: "pvc.hook=pre-upgrade", want: deletesData, needsLegacyWait: true},
		"PVC becomes a hook":   {history: "release pvc.keep=true", values: "pvc.hook=post-upgrade,pvc.keep=true", want: deletesData, needsLegacyWait: true},
		"Namespace with a PVC": {history: "release namespace=true," + keptPVC, values: "mode=b", want: deletesData},
		"empty Namespace":      {history: "release namespace=true", values: "mode=b"},
		"CRD with objects":     {history: "release crd=true" + addQueue, values: "mode=b", want: deletesData},
		"CRD without objects":  {history: "release crd=true; await 'lists v1'", values: "mode=b"},
	}
}

// TestHelmJobOracle runs the job of the guide before upgrades that fail or delete data, and before similar ones that
// don't. Helm decides whether the job was right.
func TestHelmJobOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	upgrades := listRiskyUpgrades()
	for _, name := range fixture.Sample(8, slices.Sorted(maps.Keys(upgrades))...) {
		upgrade := upgrades[name]
		methods := []string{"true", "false"}
		if upgrade.want != helmFails { // the method only changes how Helm writes
			methods = methods[:1]
		}
		for _, isServerSide := range methods {
			t.Run(name+"/server-side="+isServerSide, func(t *testing.T) {
				t.Parallel()
				upgrade.play(t, s, isServerSide)
			})
		}
	}
}

func (u riskyUpgrade) play(t *testing.T, s site, isServerSide string) {
	t.Helper()
	p := newPlayer(t, s, "risky", map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: web, version: 1.0.0}",
		"templates/all.yaml": riskyChart,
		"queues.yaml":        queuesDefinition,
	})
	p.deleteAtEnd(t, schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}, "queues."+p.group())
	p.more = append(p.more, "CHART="+p.chart, "GROUP="+p.group(), "METHOD="+isServerSide)
	out, code := p.shell(t, riskyFunctions+u.history)
	require.Zero(t, code, out)

	flags := []string{"--set", u.values}
	upgrade := append([]string{"upgrade", p.namespace, p.chart, "--timeout", "1m"}, flags...)
	if u.needsLegacyWait {
		upgrade = append(upgrade, "--wait=legacy")
	}
	reasons, _ := p.checkGuideJob(t, append(flags, "--lenient"), func() result {
		return p.run(t, p.env(), "helm", upgrade...)
	})
	passes := (u.isOnlyClientSide && isServerSide == "true") || (u.isOnlyServerSide && isServerSide == "false")
	if passes || u.want == "" {
		require.Empty(t, reasons)
		return
	}
	require.Equal(t, sets.New(u.want), reasons)
}
