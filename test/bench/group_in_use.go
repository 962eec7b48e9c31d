package main

import (
	"bufio"
	"cmp"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
)

const (
	foreignPods        = 1000
	foreignSecrets     = 30
	foreignDefinitions = 20
	spreadNamespaces   = 30
	spreadReleases     = 56
	// maxCPUGrowth is the budget beside the objects of others. The same memory varies by maxMemoryGrowth.
	maxCPUGrowth    = 1.25
	maxMemoryGrowth = 1.1
	// roundsFactor adds rounds for commands so short that their CPU time varies by more than maxCPUGrowth.
	roundsFactor = 3
)

// linkedApp has further metadata as its argument. Its files lack the Secret of the certificate, as with cert-manager.
const linkedApp = `---
{apiVersion: v1, kind: ConfigMap, metadata: {name: shop, %[1]s}, data: {size: small}}
---
{apiVersion: v1, kind: Secret, metadata: {name: shop, %[1]s}, stringData: {password: not-a-real-one}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop, %[1]s}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, %[1]s}
spec: {tls: [{secretName: certificate}], defaultBackend: {service: {name: shop, port: {number: 80}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, %[1]s}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers:
      - {name: shop, image: "registry.example/shop:1", readinessProbe: {tcpSocket: {port: 80}}, envFrom: [{configMapRef: {name: shop}}, {secretRef: {name: shop}}]}
`

// preparedNamespace has the argument name.
const preparedNamespace = `---
{apiVersion: v1, kind: Namespace, metadata: {name: %[1]s}}
---
{apiVersion: v1, kind: Secret, metadata: {name: certificate, namespace: %[1]s}}
`

// foreignPod has the arguments number and node.
const foreignPod = `---
apiVersion: v1
kind: Pod
metadata: {name: other-%[1]d, namespace: crowded, labels: {app: other-%[1]d}}
spec:
  nodeName: %[2]s
  containers:
  - {name: main, image: "registry.example/other:1", ports: [{containerPort: 8080}], env: [{name: NUMBER, value: "%[1]d"}]}
`

// foreignSecret has the arguments number and value.
const foreignSecret = `---
{apiVersion: v1, kind: Secret, metadata: {name: other-%d, namespace: crowded}, data: {key: "%s"}}
`

const foreignDefinition = `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.other-%[1]d.example}
spec:
  group: other-%[1]d.example
  scope: Namespaced
  names: {kind: Thing, plural: things}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`

// inUse measures reads in a cluster with the objects of others.
func (w *testbed) inUse(t *table, rounds int) error {
	return w.withOwnControlPlane("in-use", func(own *testbed) error {
		return steps(
			own.installLinkedApps,
			own.createForeignObjects,
			func() error { return own.compareNamespaces(t, roundsFactor*rounds) },
			func() error { return own.readManyNamespaces(t) },
		)
	})
}

// withOwnControlPlane suits a group whose objects would slow down later groups.
func (w *testbed) withOwnControlPlane(name string, measure func(own *testbed) error) error {
	own := *w
	own.dir = w.path(name)
	if err := os.MkdirAll(own.path("everyday"), 0o700); err != nil { // jobs run there
		return err
	}
	if err := own.start(); err != nil {
		return err
	}
	defer own.stop()
	return measure(&own)
}

// runWithFile runs a command with -f and a file of this text.
func (w *testbed) runWithFile(text string, c command) error {
	file := w.path("input.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return err
	}
	c.args = append(c.args, "-f", file)
	return w.all(c)
}

// installLinkedApps installs one manifest in each of the namespaces quiet and crowded, a project with many namespaces,
// and releases with a namespace each.
func (w *testbed) installLinkedApps() error {
	var prepared, project strings.Builder
	fmt.Fprintf(&prepared, preparedNamespace, "quiet")
	fmt.Fprintf(&prepared, preparedNamespace, "crowded")
	for i := range spreadReleases {
		name := fmt.Sprint("release-", i)
		manifest := fmt.Sprintf(linkedApp, "labels: {app.kubernetes.io/managed-by: Helm}, namespace: "+name)
		revision, err := encodeHelmRevision(name, name, revisionsOfRelease, manifest)
		if err != nil {
			return err
		}
		fmt.Fprintf(&prepared, preparedNamespace, name)
		prepared.WriteString(manifest + revision)
	}
	project.WriteString("spec:\n  manifests:\n")
	files := map[string]string{}
	for i := range spreadNamespaces {
		name := fmt.Sprint("team-", i)
		fmt.Fprintf(&prepared, preparedNamespace, name)
		fmt.Fprintf(&project, "  - {name: %[1]s, type: yaml, path: %[1]s.yaml}\n", name)
		files[name+".yaml"] = fmt.Sprintf(linkedApp, "namespace: "+name)
	}
	files["tazuna.yaml"] = project.String()
	files["small.yaml"] = everydayObjects + fmt.Sprintf(linkedApp, "")
	files["large.yaml"] = strings.Replace(files["small.yaml"], "size: small", "size: large", 1)
	for name, text := range files {
		if err := os.WriteFile(w.path(name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	if err := w.runWithFile(prepared.String(), kubectl("create", "--field-manager", "helm", "--validate=false")); err != nil {
		return err
	}
	return w.all(
		tazuna("apply", "--yes", "--wait=false").in(w.dir),
		w.newDeploy("apply", "quiet", "small.yaml", "--yes"),
		w.newDeploy("apply", "crowded", "small.yaml", "--yes"),
	)
}

func (w *testbed) newDeploy(verb, namespace, file string, flags ...string) command {
	return tazuna(append([]string{verb, namespace, "-n", namespace, "-f", w.path(file)}, flags...)...)
}

func (w *testbed) createForeignObjects() error {
	return w.createForeign(foreignPods, func(text *bufio.Writer) {
		for i := range foreignDefinitions {
			fmt.Fprintf(text, foreignDefinition, i)
		}
		megabyte := strings.Repeat("A", 1e6)
		for i := range foreignSecrets {
			fmt.Fprintf(text, foreignSecret, i, megabyte)
		}
	})
}

// compareNamespaces runs each command in turns in the namespaces quiet and crowded.
func (w *testbed) compareNamespaces(t *table, rounds int) error {
	files := []string{"large.yaml", "small.yaml"}
	for _, step := range []struct {
		work string
		// Only a list of all Pods shows which of them read a ConfigMap.
		moreMegabytes, moreMebibytes float64
		newCommand                   func(namespace string, round int) command
	}{
		{"status", 0.01, 0, func(namespace string, _ int) command { return tazuna("status", namespace) }},
		{"diff of one ConfigMap", 0.5, 10, func(namespace string, _ int) command { return w.newDeploy("diff", namespace, files[0]) }},
		{"apply of one ConfigMap", 0.5, 10, func(namespace string, round int) command {
			return w.newDeploy("apply", namespace, files[round%2], "--yes")
		}},
	} {
		jobs := map[string]*job{"quiet": {}, "crowded": {}}
		for round := range rounds {
			for namespace, j := range jobs {
				j.commands = []command{step.newCommand(namespace, round)}
				if err := w.runJob(j, 0); err != nil {
					return err
				}
			}
		}
		alone := findMedianCost(jobs["quiet"].runs)
		work := fmt.Sprintf("%s beside %d Pods and %d MB of Secrets, no cache, median of %d", step.work, foreignPods, foreignSecrets, rounds)
		r := newRow(work, findMedianCost(jobs["crowded"].runs))
		r.comparesCPU = true
		r.against(line{program: "alone in its namespace", outcome: alone}, 0)
		r.note(r.ours().cpu <= maxCPUGrowth*alone.cpu, false, "≤ %g× the CPU time (%.2f×)", maxCPUGrowth, r.ours().cpu/alone.cpu)
		r.memory(w.startMebibytes, math.Ceil(maxMemoryGrowth*alone.mebibyte-w.startMebibytes+step.moreMebibytes))
		r.megabytes(alone.megabytes + step.moreMegabytes)
		t.add(r)
	}
	return nil
}

// findMedianCost returns the run with the median CPU time. Without a delay, its round trips mean nothing.
func findMedianCost(runs []outcome) outcome {
	median := slices.SortedFunc(slices.Values(runs), func(a, b outcome) int { return cmp.Compare(a.cpu, b.cpu) })[len(runs)/2]
	median.trips = 0
	return median
}

func (w *testbed) readManyNamespaces(t *table) error {
	// Without a new Pod, status would also read the history, to explain the warning stale-config.
	restart := kubectl("delete", "pod", "-l", "app=shop", "-n", "crowded")
	wait := tazuna("status", "crowded", "--watch", "--exit-code", "--timeout", "2m")
	if err := w.all(restart, wait); err != nil {
		return err
	}
	if _, err := w.cp("latency", "--add", countingDelay.String()); err != nil {
		return err
	}
	for _, step := range []struct {
		work                       string
		maxTrips                   int
		maxMegabytes, maxMebibytes float64
		args                       []string
	}{
		{"status in a cluster in use", 4, 0.2, 35, []string{"crowded"}},
		{fmt.Sprintf("status of %d namespaces", spreadNamespaces), 10, 1.5, 55, []string{"-f", w.path("tazuna.yaml")}},
		{fmt.Sprintf("status of %d Helm releases in a namespace each", spreadReleases), 20, 3.5, 80, []string{"--from", "helm", "-A"}},
	} {
		j := newJob("", 0, tazuna(append([]string{"status", "--view", "changes"}, step.args...)...))
		if err := w.runJob(j, countingDelay); err != nil {
			return err
		}
		r := newRow(fmt.Sprintf("%s, no cache, %s a request", step.work, countingDelay), j.runs[0])
		r.note(r.ours().trips <= step.maxTrips, true, "≤ %d round trips", step.maxTrips)
		r.megabytes(step.maxMegabytes)
		r.memory(w.startMebibytes, step.maxMebibytes)
		t.add(r)
	}
	return nil
}
