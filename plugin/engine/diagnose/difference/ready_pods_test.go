package difference

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// newReadyPod returns a sibling of newPod.
func newReadyPod(spec, container string) string {
	return fmt.Sprintf(`---
{apiVersion: v1, kind: Pod, spec: %s,
 metadata: {name: good, namespace: x, uid: good, labels: {app: web, pod-template-hash: h},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-h, uid: h, controller: true}]},
 status: {conditions: [{type: Ready, status: 'True'}], containerStatuses: [{name: app, ready: true, state: {running: {}}, %s}]}}
`, spec, container)
}

func filterContainerFields(items []facts.Difference, wanted string) []facts.Difference {
	return slice.Filter(items, func(d facts.Difference) bool { return d.Type == wanted && strings.HasPrefix(d.Path, "containers") })
}

func TestScreensDropInjectedFieldsOfAReadyPod(t *testing.T) {
	inContainer := func(text string) string { return strings.Replace(newSpec("new"), "image: new", "image: new, "+text, 1) }
	withSidecar := func(image, token string) string {
		return strings.TrimSuffix(newSpec("new"), "]}") +
			", {name: mesh, image: " + image + ", volumeMounts: [{name: kube-api-access-" + token + ", mountPath: /token}]}]}"
	}
	region := inContainer("env: [{name: REGION, value: a}]")
	limit := inContainer("resources: {limits: {cpu: '1'}}")
	request := inContainer("resources: {requests: {cpu: '1'}}")
	nonRoot := inContainer("securityContext: {runAsNonRoot: true}")
	user := inContainer("securityContext: {runAsUser: 100650}")
	justCrashed := "restartCount: 4, lastState: {terminated: {exitCode: 1, finishedAt: '" + clock("12:09:00") + "'}}"
	for name, c := range map[string]struct {
		failing, ready, readyState, message string
		inReadyPod, isShown                 bool
	}{
		"same variable":          {failing: region, ready: region, inReadyPod: true},
		"same request":           {failing: request, ready: request, inReadyPod: true},
		"same sidecar":           {failing: withSidecar("m1", "aaaaa"), ready: withSidecar("m1", "bbbbb"), inReadyPod: true},
		"mentioned variable":     {failing: region, ready: region, message: "bad REGION", inReadyPod: true, isShown: true},
		"common word as a value": {failing: nonRoot, ready: nonRoot, message: "retry=true", inReadyPod: true},
		"mentioned number":       {failing: user, ready: user, message: "no user 100650", inReadyPod: true, isShown: true},
		"limit":                  {failing: limit, ready: limit, inReadyPod: true, isShown: true},
		"other value":            {failing: region, ready: inContainer("env: [{name: REGION, value: b}]"), isShown: true},
		"other sidecar":          {failing: withSidecar("m2", "aaaaa"), ready: withSidecar("m1", "bbbbb"), isShown: true},
		"only in the failing":    {failing: region, ready: newSpec("new"), isShown: true},
		"ready between crashes":  {failing: region, ready: region, readyState: justCrashed, isShown: true},
	} {
		pod := newPod("10:00:01", "10:00:01", "state: {terminated: {exitCode: 1, message: '"+c.message+"'}}")
		pod = strings.Replace(pod, newSpec("new"), c.failing, 1)
		found := findAfterTwoReleases(t, newDeployment("new", "")+pod+newReadyPod(c.ready, c.readyState)).Differences
		injected := filterContainerFields(found.Items, facts.InAdmission)
		require.Len(t, injected, 1, name)
		assert.Equal(t, c.inReadyPod, injected[0].InReadyPod, name)
		shown, _ := found.Split()
		assert.Equal(t, c.isShown, len(filterContainerFields(shown, facts.InAdmission)) == 1, name)
	}
}

func TestInjectedItemOfAChangedListIsInAReadyPod(t *testing.T) {
	parse := func(items ...any) map[string]any { return map[string]any{"spec": map[string]any{"tolerations": items}} }
	c := compareTemplates(parse("new"), parse("new", "injected"))[0]
	assert.True(t, c.isIn(parse("old", "injected")))
	assert.False(t, c.isIn(parse("new")))
}

func TestOtherDigestOfTheSameTagIsListed(t *testing.T) {
	first := "sha256:" + strings.Repeat("1", 64)
	second := "sha256:" + strings.Repeat("2", 64)
	find := func(readyImage, readyID string) []facts.Difference {
		pod := newPod("12:00:00", "12:00:00", "imageID: 'web@"+second+"', "+newCrash(0, "12:00:02"))
		ready := newReadyPod(newSpec(readyImage), "imageID: '"+readyID+"'")
		return filterContainerFields(findAfterTwoReleases(t, newDeployment("new", "")+pod+ready).Differences.Items, facts.InDigest)
	}
	assert.Equal(t, []facts.Difference{{
		Type: facts.InDigest, Action: facts.Changed, Path: "containers[app].image",
		Before: "new@sha256:111111111111", After: "new@sha256:222222222222", Kind: "Pod", Name: "good",
		ShownBefore: "new@sha256:111111111111", ShownAfter: "new@sha256:222222222222",
	}}, find("new", "web@"+first))
	assert.Empty(t, find("old", "web@"+first), "another tag")
	assert.Empty(t, find("new", "mirror/web@"+second), "the same digest from a mirror")
	assert.Empty(t, find("new", first), "an ID of the runtime")
	assert.Empty(t, find("new", ""), "no digest")
}
