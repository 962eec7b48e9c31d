package e2e

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// accidentChart has a server on a PVC, a worker, and two objects that a value switches off.
const accidentChart = `{{- $v := .Values }}
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {mode: {{ $v.mode | default "a" }}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers: [{name: db, image: "db:{{ $v.tag | default 1 }}", volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
---
{{- $worker := $v.worker | default "worker" }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $worker }}}
spec:
  selector: {matchLabels: {app: {{ $worker }}}}
  template:
    metadata: {labels: {app: {{ $worker }}}}
    spec: {containers: [{name: worker, image: "worker:1"}]}
{{- if not $v.lean }}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: purge}
spec:
  schedule: "0 3 1 1 *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: purge, image: "purge:1"}]}}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: archive}
spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
{{- with $v.migration }}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}
spec:
  backoffLimit: 0
  template:
    {{- if eq . "fails" }}
    metadata: {annotations: {standin.tazuna.dev/fail: "1"}}
    {{- end }}
    spec: {restartPolicy: Never, containers: [{name: migrate, image: "migrate:1"}]}
{{- end }}
`

// aftermath is what an accident leaves in a namespace.
type aftermath struct {
	workloads, claims []string
	hasHotfix         bool
	// overlaps is set if the server on the PVC has a rolling update.
	overlaps bool
}

// TestAccidentsEndNoWorseThanWithHelm plays each accident with Helm and with the plugin, both without further flags.
func TestAccidentsEndNoWorseThanWithHelm(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	const hotfix = "kubectl set image deployment/worker worker=worker:fix"
	all := []string{"db", "worker", "purge"}
	claims := []string{"archive", "data"}
	for name, accident := range map[string]struct {
		// steps follow the installation. Their function release deploys the chart with its argument as --set.
		steps string
		want  aftermath
	}{
		"removed object": {"release lean=true", aftermath{workloads: []string{"db", "worker"}, claims: claims}},
		"renamed worker": {"release worker=mailer", aftermath{workloads: []string{"db", "mailer", "purge"}, claims: claims}},
		"hotfix":         {hotfix + " && ! release mode=b", aftermath{workloads: all, claims: claims, hasHotfix: true}},
		"second writer":  {"release tag=2", aftermath{workloads: all, claims: claims}},
		"retry": {
			"! release lean=true,migration=fails && release lean=true,migration=works",
			aftermath{workloads: []string{"db", "worker"}, claims: claims},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			theirs := playAccident(t, s, "helm upgrade --install $NAMESPACE $CHART", accident.steps)
			ours := playAccident(t, s, "kubectl-tazuna apply $NAMESPACE --chart $CHART --yes", accident.steps)
			assert.Subset(t, ours.claims, theirs.claims, "Helm keeps data that the plugin loses")
			assert.Subset(t, theirs.workloads, ours.workloads, "Helm deletes a workload that the plugin leaves")
			assert.True(t, ours.hasHotfix || !theirs.hasHotfix, "Helm keeps a hotfix that the plugin loses")
			assert.Equal(t, accident.want, ours)
		})
	}
}

func playAccident(t *testing.T, s site, command, steps string) aftermath {
	t.Helper()
	p := newPlayer(t, s, "accident", map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: shop, version: 1.0.0}",
		"templates/all.yaml": accidentChart,
	})
	p.more = append(p.more, "CHART="+p.chart)
	out, code := p.shell(t, "release() { "+command+` ${1:+--set "$1"}; }; release && `+steps)
	require.Zero(t, code, out)

	listAlive := func(resources string) []string {
		const alive = `go-template={{range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}} {{end}}{{end}}`
		return strings.Fields(p.kubectl(t, "get", resources, "-o", alive))
	}
	return aftermath{
		workloads: listAlive("deployments,cronjobs"),
		claims:    listAlive("persistentvolumeclaims"),
		hasHotfix: strings.Contains(p.kubectl(t, "get", "deployments", "-o", "jsonpath={..image}"), "worker:fix"),
		overlaps:  p.kubectl(t, "get", "deployment", "db", "-o", "jsonpath={.spec.strategy.type}") != "Recreate",
	}
}
