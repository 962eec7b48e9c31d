package main

import (
	"fmt"
	"time"
)

const maxPromotionTrips = 15

const promotionFile = `spec:
  project: promotion
  environments:
    staging: {context: controlplane, namespace: promotion-staging}
    prod: {context: controlplane, namespace: promotion-prod}
  manifests: [{name: promotion, type: helm, path: chart}]
`

// promotion measures the job that gives production the image of staging, as the group everyday measures its jobs.
func (w *testbed) promotion(t *table) error {
	err := writeFiles(w.path("everyday/promotion"), map[string]string{
		"tazuna.yaml":              promotionFile,
		"chart/Chart.yaml":         "{apiVersion: v2, name: day, version: 1.0.0}",
		"chart/templates/all.yaml": everydayObjects,
	})
	if err != nil {
		return err
	}
	for _, environment := range []string{"staging", "prod"} {
		install := w.newPromotionApply(environment, "--image", everydayImage+":2")
		if err := w.all(kubectl("create", "namespace", "promotion-"+environment), install); err != nil {
			return err
		}
	}

	delay := everydayDelay
	if w.peers == noPeers {
		delay = countingDelay
	}
	promote := newJob("", 0, w.newPromotionApply("prod", "--images-from", "staging"))
	for round := range countingRounds {
		if err := w.promoteImage(promote, fmt.Sprint(everydayImage, ":", round+3), delay); err != nil {
			return err
		}
	}
	t.add(task{work: "promotion of a chart", maxTrips: maxPromotionTrips, jobs: []*job{promote}}.toRow(delay, w.startMebibytes))
	return nil
}

func (w *testbed) newPromotionApply(environment, flag, value string) command {
	return tazuna("apply", "--yes", "-f", w.path("everyday/promotion/tazuna.yaml"), "-e", environment, flag, value)
}

func (w *testbed) promoteImage(promote *job, image string, delay time.Duration) error {
	if err := w.all(w.newPromotionApply("staging", "--image", image)); err != nil {
		return err
	}
	if _, err := w.cp("latency", "--add", delay.String()); err != nil {
		return err
	}
	defer func() { _, _ = w.cp("latency", "--add", "0") }() // the control plane only runs for this program
	return w.runJob(promote, delay)
}
