package pods

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func newObject(kind, name, owner, metadata, rest string) string {
	version := "apps/v1"
	if kind == "Pod" {
		version = "v1"
	}
	if ownerKind, ownerName, found := strings.Cut(owner, "/"); found {
		metadata += fmt.Sprintf(", ownerReferences: [{apiVersion: apps/v1, kind: %s, name: %s, uid: %[2]s, controller: true}]", ownerKind, ownerName)
	}
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s, uid: %[3]s, namespace: x, %s}, %s}\n", version, kind, name, metadata, rest)
}

const selector = "selector: {matchLabels: {app: a}}"

func newDeployment(name string, revisions ...string) string {
	const annotation = "annotations: {deployment.kubernetes.io/revision: "
	text := newObject("Deployment", name, "", annotation+"new}", "spec: {"+selector+"}, status: {updatedReplicas: 1}")
	for _, r := range revisions {
		text += newObject("ReplicaSet", name+"-"+r, "Deployment/"+name, annotation+r+"}", "") +
			newObject("Pod", name+"-"+r+"-1", "ReplicaSet/"+name+"-"+r, "labels: {app: a, pod-template-hash: "+r+"}", "")
	}
	return text
}

func TestFindSortsPodsByOwnerAndRevision(t *testing.T) {
	set := newObject("StatefulSet", "db", "", "", "spec: {"+selector+", updateStrategy: {rollingUpdate: {partition: 2}}}, status: {currentRevision: a, updateRevision: b}")
	for i, revision := range []string{"a", "bad", "a", "b"} {
		set += newObject("Pod", fmt.Sprint("db-", i), "StatefulSet/db", "labels: {app: a, controller-revision-hash: "+revision+"}", "")
	}
	others := newDeployment("canary", "new") + newObject("Pod", "copy", "", "labels: {app: a}", "")
	type ages = map[string]readiness.Age
	for name, c := range map[string]struct {
		objects, forbidden string
		want               ages
		requests           int
	}{
		"first installation": {newDeployment("web", "new"), "", ages{"web-new-1": readiness.New}, 1},
		"rollout":            {newDeployment("web", "old", "new") + others, "", ages{"web-old-1": readiness.Old, "web-new-1": readiness.New}, 2},
		"unreadable owners":  {newDeployment("web", "new") + others, "ReplicaSet", ages{"web-new-1": readiness.UnknownAge}, 2},
		"partition":          {set + others, "", ages{"db-0": readiness.New, "db-1": readiness.Old, "db-2": readiness.Old, "db-3": readiness.New}, 1},
	} {
		client := &stub.Reader{Objects: fixture.Objects(t, c.objects), Forbidden: c.forbidden}
		reader, got := NewReader(client), ages{}
		for range 2 {
			found, err := reader.Find(t.Context(), client.Objects[0].Unstructured())
			assert.Equal(t, c.forbidden != "", err != nil, name)
			for _, pod := range found {
				got[pod.GetName()] = pod.Age
			}
		}
		assert.Equal(t, c.want, got, name)
		assert.Len(t, client.Requests, c.requests, name)
	}
}

func TestChainReachesTheWorkloadWithoutItsChildren(t *testing.T) {
	for _, forbidden := range []string{"", "ReplicaSet"} {
		all := fixture.Objects(t, newDeployment("web", "new"))
		chain, err := NewReader(&stub.Reader{Objects: all, Forbidden: forbidden}).FindChain(t.Context(), all[2].Ref(), all[2].Unstructured(),
			func(ref object.Ref, _ labels.Set) bool { return ref == all[0].Ref() })
		require.NoError(t, err)
		assert.Equal(t, []object.Ref{all[2].Ref(), all[1].Ref(), all[0].Ref()}, chain)
	}
}
