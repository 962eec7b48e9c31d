package wait

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func newStatefulSet(strategy string, observed int) string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web, namespace: x, uid: web, generation: 2},
  spec: {replicas: 3, updateStrategy: {%s}}, status: {observedGeneration: %d, replicas: 3}}`, strategy, observed)
}

func newOldPod(ordinal int, states ...string) string {
	var statuses []string
	for i, state := range states {
		statuses = append(statuses, fmt.Sprintf("{name: c%d, restartCount: 3, %s}", i, state))
	}
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: web-%d, namespace: x, uid: pod-%[1]d, labels: {old: "true"}},
  spec: {}, status: {phase: Running, containerStatuses: [%s]}}`, ordinal, strings.Join(statuses, ", "))
}

// playPods waits for a StatefulSet whose Pods change every 30 seconds.
func playPods(t *testing.T, set string, deletionErr error, pods ...string) *harness {
	t.Helper()
	subject := scene{isUnchanged: true, answer: set}.newSubject(t)
	subject.Planned.Past.Awaited = true
	h := newHarness(t, Policy{Stuck: WarnIfStuck, Timeout: time.Hour})
	h.deletionErr = deletionErr
	h.send(Begin{subject})
	for i, now := range pods {
		h.pods = now
		h.runUntil(time.Duration(i+1) * 30 * time.Second)
	}
	return h
}

func TestDeadPodOfAStatefulSetIsDeleted(t *testing.T) {
	const crashed, unpulled, unready = "state: " + backOff, "state: " + noImage, "state: " + running
	rolling := newStatefulSet("", 2)
	dead := newOldPod(1, crashed)
	both := newOldPod(10, unpulled) + "\n---\n" + newOldPod(2, unpulled)
	for name, c := range map[string]struct {
		set     string
		pods    []string
		deleted string
	}{
		"a crash loop":           {rolling, []string{dead}, "web-1"},
		"a failed pull":          {rolling, []string{newOldPod(1, unpulled)}, "web-1"},
		"a missing Secret":       {rolling, []string{newOldPod(1, "state: {waiting: {reason: CreateContainerConfigError}}")}, "web-1"},
		"a ready sidecar":        {rolling, []string{newOldPod(1, crashed, unready+", ready: true")}, "web-1"},
		"only unready":           {rolling, []string{newOldPod(1, unready)}, ""},
		"a container is at work": {rolling, []string{newOldPod(1, crashed, unready)}, ""},
		"the new template":       {rolling, []string{strings.Replace(dead, `old: "true"`, "", 1)}, ""},
		"a slow controller":      {newStatefulSet("", 1), []string{dead}, ""},
		"OnDelete":               {newStatefulSet("type: OnDelete", 2), []string{dead}, ""},
		"below the partition":    {newStatefulSet("rollingUpdate: {partition: 2}", 2), []string{dead}, ""},
		"at the partition":       {newStatefulSet("rollingUpdate: {partition: 1}", 2), []string{dead}, "web-1"},
		"one at a time":          {rolling, []string{both}, "web-2"},
		"then the next":          {rolling, []string{both, newOldPod(10, unpulled)}, "web-2 web-10"},
		"each once":              {rolling, []string{dead, strings.Replace(dead, "uid: pod", "uid: again", 1)}, "web-1"},
	} {
		assert.Equal(t, c.deleted, strings.Join(playPods(t, c.set, nil, c.pods...).deleted, " "), name)
	}
}

func TestRefusedDeletionOfAPodBecomesAdvice(t *testing.T) {
	h := playPods(t, newStatefulSet("", 2), errors.New("forbidden"), newOldPod(1, "state: "+backOff))
	assert.Len(t, h.deleted, 1)
	assert.Equal(t, []string{
		"can't delete its broken Pod web-1: forbidden",
		"the StatefulSet doesn't replace broken Pods that have an earlier template. The run waits until they recover, or until you delete them: web-1",
	}, h.reasons)
}
