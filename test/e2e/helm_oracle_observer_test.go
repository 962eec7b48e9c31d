package e2e

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// chartObserver watches the objects of a random chart in one namespace.
type chartObserver struct {
	*sandbox
	watches map[schema.GroupVersionResource]watch.Interface
	// existing has the content of each object, by kind and name.
	existing map[string]string
	// generated has the generated values in the order of their first appearance.
	generated []string
}

// observedKinds has an object of each kind that runs nothing.
func observedKinds() map[schema.GroupVersionResource]string {
	return map[schema.GroupVersionResource]string{
		{Version: "v1", Resource: "configmaps"}:      `{"apiVersion": "v1", "kind": "ConfigMap"}`,
		{Version: "v1", Resource: "secrets"}:         `{"apiVersion": "v1", "kind": "Secret"}`,
		{Version: "v1", Resource: "serviceaccounts"}: `{"apiVersion": "v1", "kind": "ServiceAccount"}`,
		{Group: "batch", Version: "v1", Resource: "jobs"}: `{"apiVersion": "batch/v1", "kind": "Job",
			"spec": {"suspend": true, "template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "a", "image": "a"}]}}}}`,
	}
}

func newChartObserver(t *testing.T, b *sandbox) *chartObserver {
	t.Helper()
	o := &chartObserver{sandbox: b, watches: map[schema.GroupVersionResource]watch.Interface{}, existing: map[string]string{}}
	for gvr := range observedKinds() {
		w, err := b.client.Resource(gvr).Namespace(b.namespace).Watch(t.Context(), metav1.ListOptions{LabelSelector: chartLabel, ResourceVersion: "0"})
		require.NoError(t, err)
		t.Cleanup(w.Stop)
		o.watches[gvr] = w
	}
	return o
}

// readHistory returns what has happened to hooks since the last call. Changes of ordinary objects
// between them are one line, since their order is free.
func (o *chartObserver) readHistory(t *testing.T, withDeletions bool) (history []string) {
	t.Helper()
	var events []watch.Event
	for gvr := range o.watches {
		events = append(events, o.readEvents(t, gvr)...)
	}
	// The resource versions of one etcd are a sequence for all kinds.
	version := func(e watch.Event) int {
		n, err := strconv.Atoi(e.Object.(*unstructured.Unstructured).GetResourceVersion())
		require.NoError(t, err)
		return n
	}
	slices.SortFunc(events, func(a, b watch.Event) int { return cmp.Compare(version(a), version(b)) })
	for _, e := range mergeRecreations(events) {
		u := e.Object.(*unstructured.Unstructured)
		name, hook := u.GetKind()+" "+u.GetName(), u.GetAnnotations()["helm.sh/hook"]
		before, content := o.existing[name], u.GetAnnotations()[contentAnnotation]+" "+hook+o.numberGenerated(u)
		content += fmt.Sprint(override.ListImages(u.Object))
		if o.existing[name] = content; e.Type == watch.Deleted {
			delete(o.existing, name)
		}
		switch {
		case e.Type == watch.Modified && before == content:
		case hook != "":
			history = append(history, fmt.Sprintf("%s %s: %s", e.Type, name, content))
		case (e.Type != watch.Deleted || withDeletions) && (len(history) == 0 || history[len(history)-1] != "objects"):
			history = append(history, "objects")
		}
	}
	return history
}

// mergeRecreations turns the deletion of a Secret or a ConfigMap into an update if the next event creates it again.
func mergeRecreations(events []watch.Event) (merged []watch.Event) {
	ref := func(e watch.Event) object.Ref { return object.RefOf(e.Object.(*unstructured.Unstructured).Object) }
	for i, e := range events {
		isSettings := ref(e).Kind == "Secret" || ref(e).Kind == "ConfigMap"
		if i > 0 && isSettings && events[i-1].Type == watch.Deleted && ref(events[i-1]) == ref(e) {
			merged = merged[:len(merged)-1]
			e.Type = watch.Modified
		}
		merged = append(merged, e)
	}
	return merged
}

// numberGenerated returns a name for the generated value of an object that is equal for all players, or "".
func (o *chartObserver) numberGenerated(u *unstructured.Unstructured) string {
	value, _, _ := unstructured.NestedString(u.Object, "data", "generated")
	if value == "" {
		return ""
	}
	value = u.GetKind() + value
	if !slices.Contains(o.generated, value) {
		o.generated = append(o.generated, value)
	}
	ofKind := slices.DeleteFunc(slices.Clone(o.generated), func(other string) bool { return !strings.HasPrefix(other, u.GetKind()) })
	return " value " + strconv.Itoa(slices.Index(ofKind, value))
}

// readEvents returns the pending events of a kind. The event of a new object marks their end.
func (o *chartObserver) readEvents(t *testing.T, gvr schema.GroupVersionResource) (events []watch.Event) {
	t.Helper()
	end := &unstructured.Unstructured{Object: decode(observedKinds()[gvr])}
	end.SetGenerateName("end-")
	end.SetLabels(map[string]string{chartLabel: "end"})
	end, err := o.client.Resource(gvr).Namespace(o.namespace).Create(t.Context(), end, metav1.CreateOptions{})
	require.NoError(t, err)
	for limit := time.After(time.Minute); ; {
		select {
		case e := <-o.watches[gvr].ResultChan():
			u, ok := e.Object.(*unstructured.Unstructured)
			require.True(t, ok, "the watch of %s has ended: %v", gvr.Resource, e.Object)
			if u.GetUID() == end.GetUID() {
				return events
			}
			if u.GetLabels()[chartLabel] != "end" {
				events = append(events, e)
			}
		case <-limit:
			require.FailNow(t, "no event", gvr.Resource)
		}
	}
}
