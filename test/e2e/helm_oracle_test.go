package e2e

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
)

// differencesFromHelm are the intended differences. The oracle avoids or ignores these cases.
func differencesFromHelm() []string {
	return []string{
		"An unchanged release isn't upgraded, so its hooks don't run.",
		"A delete policy spares existing claims, volumes and Namespaces.",
		"Objects that left the chart are deleted only with `--prune`, and after the `post-upgrade` hooks.",
		"An object that is also a hook exists after `apply`, even if the hook's policy deletes it last.",
		"An object that is also a `pre-delete` hook stays after `destroy`, unless the hook's policy deletes it.",
		"`destroy` runs no hooks if the chart has ordinary objects and none of them is left to delete.",
		"`test` and rollback hooks never run.",
	}
}

func TestDocsListTheDifferencesFromHelm(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(repository(t), "docs", "guides", "charts.md"))
	require.NoError(t, err)
	assert.Contains(t, string(text), "\n\n- "+strings.Join(differencesFromHelm(), "\n- ")+"\n\n")
}

// TestHelmOracle installs, changes and uninstalls random charts with Helm and with the plugin. The API
// server must see the same hooks in the same order, and the same objects must exist after each step.
func TestHelmOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	for i := range number(t, "TAZUNA_TEST_CHARTS", 2) {
		t.Run(strconv.Itoa(seed(t)+i), func(t *testing.T) {
			t.Parallel()
			compareWithHelm(t, s, rand.New(rand.NewPCG(uint64(seed(t)+i), 0)))
		})
	}
}

func compareWithHelm(t *testing.T, s site, random *rand.Rand) {
	t.Helper()
	files, secondValues := newRandomChart(random)
	chart := t.TempDir()
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(chart, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(chart, name), []byte(text), 0o600))
	}
	theirs, ours := newChartObserver(t, s.newSandbox(t, "helm")), newChartObserver(t, s.newSandbox(t, "plugin"))
	ours.more = []string{"TAZUNA_DESTROY_EXECUTABLE=true"}
	for _, step := range []struct {
		values       string
		helm, plugin []string
	}{
		{"{}", []string{"install", "shop", chart}, []string{"apply", "--prune"}},
		{secondValues, []string{"upgrade", "shop", chart}, []string{"apply", "--prune"}},
		{secondValues, []string{"uninstall", "shop"}, []string{"destroy"}},
	} {
		uninstalls := step.helm[0] == "uninstall"
		if !uninstalls {
			step.helm = append(step.helm, "--values", theirs.file(t, "values.yaml", step.values))
		}
		helm := theirs.run(t, theirs.env(), "helm", step.helm...)
		require.Zero(t, helm.code, "helm %s: %s", step.helm[0], helm.stderr)
		config := ours.file(t, "tazuna.yaml", fmt.Sprintf(
			"spec: {manifests: [{name: %s, type: helm, path: %q, helm: {release: shop, values: %s}}]}", ours.namespace, chart, step.values))
		plugin := ours.must(t, append(step.plugin, "--yes", "-f", config)...)
		require.Equal(t, theirs.readHistory(t, uninstalls), ours.readHistory(t, uninstalls), "%s:\n%s", step.helm[0], plugin.stderr)
		require.Equal(t, theirs.existing, ours.existing, "the objects after %s:\n%s", step.helm[0], plugin.stderr)
		if !uninstalls {
			ours.must(t, "diff", "--prune", "-f", config)
		}
	}
}

// chartObserver watches the objects of a random chart in one namespace.
type chartObserver struct {
	*sandbox
	watches map[schema.GroupVersionResource]watch.Interface
	// existing has the content of each object, by kind and name.
	existing map[string]string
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
	for _, e := range events {
		u := e.Object.(*unstructured.Unstructured)
		name, hook := u.GetKind()+" "+u.GetName(), u.GetAnnotations()["helm.sh/hook"]
		before, content := o.existing[name], u.GetAnnotations()[contentAnnotation]+" "+hook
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
