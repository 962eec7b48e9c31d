package main

import (
	"fmt"
	"os"
	"strings"
)

const (
	// runningApps is the number of applications with a Pod in the group effects.
	runningApps = 20
	// effectLists are the lists of Pods, Services, ResourceQuotas and Secrets. The changed label of the Pods
	// adds those of NetworkPolicies and PodDisruptionBudgets.
	effectLists = 6
)

// runningApp has the arguments number and version. Its Secret isn't in the files.
const runningApp = `---
{apiVersion: v1, kind: ConfigMap, metadata: {name: app-%[1]d}, data: {version: "%[2]d"}}
---
{apiVersion: v1, kind: Service, metadata: {name: app-%[1]d}, spec: {selector: {app: app-%[1]d}, ports: [{port: 80}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app-%[1]d}
spec:
  selector: {matchLabels: {app: app-%[1]d}}
  template:
    metadata: {labels: {app: app-%[1]d, version: "%[2]d"}}
    spec:
      containers:
      - {name: web, image: "registry.example/web:%[2]d", readinessProbe: {tcpSocket: {port: 80}}, envFrom: [{configMapRef: {name: app-%[1]d}}, {secretRef: {name: login}}]}
`

// effects measures the requests for effects, when every running application changes.
func (w *testbed) effects(t *table) error {
	const namespace = "effects"
	command := func(verb string, version int, flags ...string) command {
		file := w.path(fmt.Sprintf("effects-%d.yaml", version))
		return tazuna(append([]string{verb, "-f", file, "-n", namespace, "--manifest", namespace, "--summary"}, flags...)...)
	}
	for version := 1; version <= 2; version++ {
		var text strings.Builder
		for i := range runningApps {
			fmt.Fprintf(&text, runningApp, i, version)
		}
		if err := os.WriteFile(w.path(fmt.Sprintf("effects-%d.yaml", version)), []byte(text.String()), 0o600); err != nil {
			return err
		}
	}
	if err := w.all(kubectl("create", "namespace", namespace), kubectl("create", "secret", "generic", "login", "-n", namespace), command("apply", 1, "-y")); err != nil {
		return err
	}
	const changed, fixed = 2 * runningApps, 20
	for _, step := range []struct {
		work, verb        string
		version, requests int
		flags             []string
	}{
		{"diff of %d unchanged running apps", "diff", 1, kinds + 8, nil},
		{"diff of %d changed running apps, with effects", "diff", 2, fixed + changed + runningApps + effectLists, nil},
		{"apply --yes of %d changed running apps", "apply", 2, fixed + 2*changed + 8 + runningApps + effectLists, []string{"-y", "--wait=false"}},
	} {
		got, err := w.counted(command(step.verb, step.version, step.flags...))
		if err != nil {
			return err
		}
		r := newRow(fmt.Sprintf(step.work, runningApps), got)
		r.requests(step.requests)
		t.add(r)
	}
	return nil
}
