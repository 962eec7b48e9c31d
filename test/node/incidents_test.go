package node

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// incident is trouble between two releases.
type incident struct {
	files string
	// edits are commands of kubectl. They run when the files are ready.
	edits []string
	// object has the trouble. The default is deployment/web.
	object string
	// cause is in the overview, and next in the advice for the object.
	cause, next string
	// A command at the end of the advice prints shows. After that and the cure, no trouble is left.
	shows string
	// editor stands in for the user if that command is kubectl edit.
	editor string
	// cure follows the advice: a command of kubectl, or a text of the files and its replacement.
	cure []string
}

func newCronJob(pod string) string {
	const text = "---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: web}, spec: {schedule: '* * * * *', concurrencyPolicy: Forbid, " +
		"jobTemplate: {spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, terminationGracePeriodSeconds: 1, %s}}}}}}\n"
	return fmt.Sprintf(text, pod)
}

func listIncidentsOfReadyObjects() map[string]incident {
	deploy := func(pod string) string { return newWorkload("Deployment", "web", pod) }
	server := deploy(runs(serve, "ports: [{containerPort: 8080}]"))
	const ingress = "---\n{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {%s defaultBackend: {service: {name: %s, port: {number: 80}}}}}\n"
	const scaler = "---\n{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}\n"
	const once, volume, mount = "[ -e /v/once ] && exec sleep 9999; touch /v/once; ", ", volumes: [{name: v, emptyDir: {}}]", "volumeMounts: [{name: v, mountPath: /v}]"
	return map[string]incident{
		"memory leak": {
			files: deploy(runs(once+"sleep 5; dd if=/dev/zero of=/dev/null bs=100M count=1 && exec sleep 9999", mount, "resources: {limits: {memory: 32Mi}}") + volume),
			cause: `1/1.*restarted 1 time.*exit code 137`, next: `memory limit`, cure: []string{"32Mi", "300Mi"},
		},
		"liveness probe": {
			files: deploy(runs("[ -e /v/once ] && touch /up; "+once+forever, mount, "livenessProbe: {exec: {command: [cat, /up]}, periodSeconds: 2}") + volume),
			cause: `1/1.*killed by its liveness probe`, next: `probe`,
		},
		"failing backup":       {files: newCronJob(runs("echo error: bucket is full; exit 2")), object: "cronjob/web", cause: `exit code 2.*bucket is full`, next: `logs`, shows: `bucket is full`},
		"backup without image": {files: newCronJob("containers: [{name: app, image: MISSING}]"), object: "cronjob/web", cause: `ImagePull`, next: `tag of the image`},
		"hanging backup":       {files: newCronJob(runs("echo waiting for a lock; " + forever)), object: "cronjob/web", cause: `Job web-\d+ still runs`, next: `logs`, shows: `for a lock`},
		"backup without Pods":  {files: newCronJob(runs("true")), edits: []string{"create quota none --hard pods=0"}, object: "cronjob/web", cause: `exceeded quota`, next: `quota`, shows: `none`, cure: []string{"delete quota none"}},
		"selector":             {files: server + strings.Replace(webService, "app: web", "app: wbe", 1), object: "service/web", cause: `app=wbe`, next: `selector`, shows: `app=web`, cure: []string{"wbe", "web"}},
		"target port":          {files: server + strings.Replace(webService, "8080", "8090", 1), object: "service/web", cause: `2/2.*port 8090`, next: `targetPort`, cure: []string{"8090", "8080"}},
		"backend":              {files: server + webService + fmt.Sprintf(ingress, "", "wbe"), object: "ingress/web", cause: `Service wbe doesn't exist`, next: `Service wbe`, cure: []string{"wbe", "web"}},
		"certificate": {
			files: server + webService + fmt.Sprintf(ingress, "tls: [{secretName: tls}],", "web"), object: "ingress/web",
			cause: `Secret tls doesn't exist`, next: `create Secret tls`, cure: []string{"create secret generic tls"},
		},
		"no metrics": {files: server + scaler, object: "hpa/web", cause: `can't scale.*metrics`, next: `metrics`},
		"deleted Secret": {
			files: deploy(runs(forever, "envFrom: [{secretRef: {name: login}}]")), edits: []string{"delete secret login"},
			cause: `1/1.*Secret login doesn't exist`, next: `create Secret login`, cure: []string{"create secret generic login"},
		},
	}
}

func listIncidentsOfUnreadyObjects() map[string]incident {
	deploy := func(pod string) string { return newWorkload("Deployment", "web", pod) }
	const settings, restart = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: fast}}\n", "delete pods --all"
	const mode = "env: [{name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: MODE}}}]"
	const repair = `patch configmap settings -p {"data":{"MODE":"fast"}}`
	const claims = "spec: {volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: ssd, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}], "
	set := newWorkload("StatefulSet", "web", runs(forever))
	return map[string]incident{
		"edited configuration": {
			files: settings + deploy(runs(`[ $MODE = fast ] || { echo error: unknown mode; echo bye; exit 1; }; `+forever, mode)),
			edits: []string{strings.Replace(repair, "fast", "fats", 1), restart},
			cause: `unknown mode.*ConfigMap settings MODE changed by kubectl-patch`,
			next:  `kubectl edit`, editor: "sed -i.old s/fats/fast/", shows: `settings edited`, cure: []string{restart},
		},
		"error above a stack": {
			files: deploy(runs(`echo Error: no store; for i in $(seq 40); do echo "  at step$i"; done; exit 1`)),
			cause: `exit code 1: Error: no store`, next: `logs`,
		},
		"removed key": {
			files: settings + deploy(runs(forever, mode)), edits: []string{strings.Replace(repair, `"fast"`, "null", 1), restart},
			cause: `key MODE`, next: `key.*ConfigMap settings`, cure: []string{repair},
		},
		"image set by hand": {files: deploy(runs(forever)), edits: []string{"set image deployment/web app=MISSING"}, cause: `ImagePull.*changed by kubectl-set`, next: `tag of the image`, cure: []string{"rollout undo deployment/web"}},
		"storage class":     {files: strings.Replace(set, "spec: {", claims, 1), object: "statefulset/web", cause: `data-web-0.*StorageClass ssd`, next: `StorageClass ssd`},
		"deleted account": {
			files: deploy(runs(forever) + ", serviceAccountName: robot"), edits: []string{"delete serviceaccount robot", restart},
			cause: `(?i)ServiceAccount "?robot`, next: `create ServiceAccount robot`, cure: []string{"create serviceaccount robot"},
		},
		"full quota": {files: deploy(runs(forever)), edits: []string{"create quota none --hard pods=0", restart}, cause: `exceeded quota`, next: `quota`, shows: `none`, cure: []string{"delete quota none"}},
		"finalizer": {
			files: set, edits: []string{`patch pod web-0 -p {"metadata":{"finalizers":["example.org/hold"]}}`, "delete pod web-0 --wait=false"}, object: "statefulset/web",
			cause: `web-0.*example.org/hold`, next: `finalizer`, shows: `patched`, cure: []string{"get pods"},
		},
		"no room": {files: deploy(runs(forever, "resources: {requests: {cpu: 900}}")), cause: `Insufficient cpu.*request cpu=900`, next: `requests`, shows: `Allocatable`, cure: []string{"900", "1m"}},
	}
}

func TestStatusExplainsIncidents(t *testing.T) {
	t.Parallel()
	for _, all := range []map[string]incident{listIncidentsOfReadyObjects(), listIncidentsOfUnreadyObjects()} {
		for name, i := range all {
			t.Run(name, func(t *testing.T) {
				s := newScenario(t)
				s.kubectl("create", "secret", "generic", "login")
				s.kubectl("create", "serviceaccount", "robot")
				s.apply(0, i.files, fmt.Sprint("--wait=", len(i.edits) > 0))
				for _, edit := range i.edits {
					s.kubectl(strings.Fields(strings.Replace(edit, "MISSING", s.variable("TAZUNA_NODE_BUSYBOX")+"-missing", 1))...)
				}
				s.waitForOverview(i.cause)
				s.followAdvice(i)
			})
		}
	}
}

// waitForOverview repeats status until it succeeds and matches. Line breaks count as blanks.
func (s *scenario) waitForOverview(pattern string) {
	for start := time.Now(); ; time.Sleep(3 * time.Second) {
		out, code := s.run("", "kubectl-tazuna", "status", "--manifest", s.namespace, "--view=changes")
		if code == 0 && regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(out), " ")) {
			s.Log(out)
			return
		}
		require.Less(s, time.Since(start), patience*2/3, "status doesn't print %s: %s", pattern, out)
	}
}

func (s *scenario) followAdvice(i incident) {
	var status struct {
		Manifests []struct{ Objects []struct{ Next string } }
	}
	out, _ := s.run("", "kubectl-tazuna", "status", "--manifest", s.namespace, cmp.Or(i.object, "deployment/web"), "-o", "json")
	require.NoError(s, json.Unmarshal([]byte(out), &status), out)
	next := status.Manifests[0].Objects[0].Next
	s.Log("Next: " + next)
	require.Regexp(s, i.next, next)
	if command := regexp.MustCompile(`kubectl.*`).FindString(next); command != "" || i.shows != "" {
		out, code := s.run("", "env", "KUBE_EDITOR="+i.editor, "sh", "-c", strings.TrimSuffix(command, " --follow"))
		require.Zero(s, code, out)
		assert.Regexp(s, i.shows, out)
	}
	switch len(i.cure) {
	case 0:
		return
	case 1:
		s.kubectl(strings.Fields(i.cure[0])...)
	default:
		s.apply(0, strings.Replace(i.files, i.cure[0], i.cure[1], 1))
	}
	s.waitForOverview(`^[^!…]*$`)
}
