package main

import (
	"fmt"
	"strings"
)

const (
	loggedContainers   = 13
	inspectedManifests = 100
	// maxStatusFactor limits the time and the round trips of state drift and history, relative to status.
	maxStatusFactor = 3
)

// loggedApp has the number of Pods as its argument.
const loggedApp = `{apiVersion: v1, kind: Secret, metadata: {name: talk}, stringData: {password: not-a-real-one}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: talk}
spec:
  replicas: %d
  selector: {matchLabels: {app: talk}}
  template:
    metadata: {labels: {app: talk}}
    spec:
      containers: [{name: talk, image: "registry.example/talk:1", readinessProbe: {tcpSocket: {port: 80}}, envFrom: [{secretRef: {name: talk}}]}]
`

// inspection measures the commands that read many logs or many records. It has its own control plane, since the records
// of other groups would change the lists.
func (w *testbed) inspection(t *table, rounds int) error {
	return w.withOwnControlPlane("inspection", func(own *testbed) error {
		return steps(
			func() error { return own.readLogs(t, rounds) },
			func() error { return own.readManyRecords(t, rounds) },
			func() error { return own.lockManyRecords(t, rounds) },
		)
	})
}

func (w *testbed) readLogs(t *table, rounds int) error {
	if err := w.all(kubectl("create", "namespace", "talk")); err != nil {
		return err
	}
	if err := w.runWithFile(fmt.Sprintf(loggedApp, loggedContainers), tazuna("apply", "talk", "-n", "talk", "--yes")); err != nil {
		return err
	}
	return w.measureTasks(t, []task{{fmt.Sprintf("logs of %d containers", loggedContainers), 4, 0, []*job{
		newJob("", 0, tazuna("logs", "talk")),
		newJob("kubectl logs -l", 2.5, kubectl("logs", "-n", "talk", "-l", "app=talk", "--tail=-1")),
	}}}, rounds)
}

func (w *testbed) readManyRecords(t *table, rounds int) error {
	const namespace = "inspected"
	var project strings.Builder
	project.WriteString("spec:\n  manifests:\n")
	files := map[string]string{}
	for i := range inspectedManifests {
		fmt.Fprintf(&project, "  - {name: app-%[1]d, type: yaml, path: app-%[1]d.yaml}\n", i)
		files[fmt.Sprintf("app-%d.yaml", i)] = objects(namespace, i*objectsOfEach, (i+1)*objectsOfEach, 1)
	}
	files["tazuna.yaml"] = project.String()
	dir := w.path("everyday")
	if err := writeFiles(dir, files); err != nil {
		return err
	}
	if err := w.all(kubectl("create", "namespace", namespace), tazuna("apply", "--yes", "--wait=false", "--summary").in(dir)); err != nil {
		return err
	}

	status := newJob("status", 0, tazuna("status"))
	others := []*job{newJob("state drift", 0, tazuna("state", "drift")), newJob("history", 0, tazuna("history"))}
	delay, err := w.runDelayed(append([]*job{status}, others...), rounds)
	if err != nil {
		return err
	}
	base := status.findMedian()
	for _, j := range others {
		work := fmt.Sprintf("%s of %d manifests, no cache, %s a request, median of %d", j.program, inspectedManifests, delay, len(j.runs))
		r := newRow(work, j.findMedian())
		r.against(line{program: status.program, outcome: base}, 0)
		r.note(r.ours().trips <= maxStatusFactor*base.trips, true, "≤ %d× the round trips of status", maxStatusFactor)
		r.note(r.ours().seconds <= maxStatusFactor*base.seconds, false, "≤ %d× the time of status", maxStatusFactor)
		t.add(r)
	}
	return nil
}

// lockManyRecords measures the manifests of readManyRecords. A round trip has at most 32 requests.
func (w *testbed) lockManyRecords(t *table, rounds int) error {
	return w.measureTasks(t, []task{
		{fmt.Sprintf("state lock of %d manifests", inspectedManifests), 16, 0, []*job{newJob("", 0, tazuna("state", "lock", "--message", "incident"))}},
		{"their state unlock", 12, 0, []*job{newJob("", 0, tazuna("state", "unlock", "--yes"))}},
	}, rounds)
}
