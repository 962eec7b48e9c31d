package controller

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func TestFailedFirstScanIsRetriedAfterAPause(t *testing.T) {
	now := metav1.NewTime(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
	timing := Timing{RetryMin: 15 * time.Second, RetryMax: time.Hour}
	p := &api.PackageRepository{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	p.Status.LastScanTime = &now
	p.Status.Conditions = []metav1.Condition{{
		Type: api.ConditionLastScanSucceeded, Status: metav1.ConditionFalse, ObservedGeneration: 1, LastTransitionTime: now,
	}}
	assert.Equal(t, next{in: 15 * time.Second, full: true}, nextScan(p, now.Time, timing))
	p.Generation++
	assert.Equal(t, next{full: true}, nextScan(p, now.Time, timing), "a corrected spec is scanned at once")
}
