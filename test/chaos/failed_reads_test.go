package chaos

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// sampleReads is the number of failed reads for each command in `make test-stress`.
const sampleReads = 6

// sweep is a command whose reads fail in turn.
type sweep struct {
	// arrange fills a testbed, and returns the arguments of the command.
	arrange func(t *testing.T, w *testbed) []string
	// code and changed are the exit code and the changed objects of the undisturbed command.
	code    int
	changed []string
}

// TestFailEveryRead finds the distinct reads of a command, and fails each in a testbed of its own. No object may
// change otherwise than without the fault, and a repeated command must end like the undisturbed one.
func TestFailEveryRead(t *testing.T) {
	p := startPlane(t)
	base := newTestbed(t, p, "reads")
	base.must(t, base.apply(base.copyFile(t, "definition.yaml"))...)
	pruned := []string{"configmaps ID/settings", "configmaps ID/unused", "secrets ID/unused"}
	for name, s := range map[string]sweep{
		"prune":    {arrange: arrangePrune, changed: pruned},
		"fail-on":  {arrange: arrangeWarning, code: 3},
		"rollback": {arrange: arrangeRollback, changed: pruned},
		"destroy": {arrange: arrangePreview, changed: []string{
			"configmaps ID-pr-1/settings", "configmaps ID-shared/settings", "namespace ID-pr-1", "persistentvolumeclaims ID-pr-1/data-db-0", "statefulsets ID-pr-1/db",
		}},
	} {
		t.Run(name, func(t *testing.T) { s.run(t, p, name) })
	}
}

func (s sweep) run(t *testing.T, p plane, name string) {
	t.Helper()
	w := newTestbed(t, p, name+"-all")
	undisturbed := w.prepare(t, s.arrange(t, w)...)
	start := w.readContent(t)
	require.Equal(t, s.code, undisturbed.run(t).code, undisturbed.out.String())
	want := w.readContent(t)
	require.Equal(t, s.changed, listChanged(start, want))
	wantRecorded := w.listRecorded(t)
	for i, f := range chooseFaults(t, w.listReads(t, undisturbed.agent)) {
		t.Run(strings.ReplaceAll(f.match, ",", " ")+" "+f.action[0], func(t *testing.T) {
			t.Parallel()
			w := newTestbed(t, p, fmt.Sprintf("%s-%03d", name, i))
			args := s.arrange(t, w)
			disturbed := w.prepare(t, append(slices.Clone(args), "--request-timeout=3s", "--timeout=20s")...)
			w.fault(t, disturbed.agent, strings.ReplaceAll(f.match, "ID", w.id), f.action...)
			o := disturbed.run(t)
			got := w.readContent(t)
			for _, key := range listChanged(start, got) {
				require.Equal(t, want[key], got[key], "%s after:\n%s", key, o.text)
			}
			if o.code != 0 {
				w.mustUnlock(t)
				repeated := w.prepare(t, args...).run(t)
				o.text += "\nrepeated:\n" + repeated.text
				o.code = repeated.code
			}
			require.Equal(t, s.code, o.code, o.text)
			require.Equal(t, want, w.readContent(t), o.text)
			require.Equal(t, wantRecorded, w.listRecorded(t), o.text)
		})
	}
}

// mustUnlock removes the lock of a run that couldn't read it. Otherwise the next run would wait until it expires.
func (w *testbed) mustUnlock(t *testing.T) {
	t.Helper()
	leases := w.client.Resource(schema.GroupVersionResource{Group: "coordination.k8s.io", Version: "v1", Resource: "leases"}).Namespace("tazuna")
	for _, suffix := range []string{"", "-pr-1"} {
		if err := leases.Delete(t.Context(), "tazuna-lock-"+w.id+suffix, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			require.NoError(t, err)
		}
	}
}

type readFault struct {
	match  string
	action []string
}

// chooseFaults returns a server error and a timeout for each read with TAZUNA_TEST_CHAOS. Otherwise it returns a
// server error for a sample of the lists.
func chooseFaults(t *testing.T, reads []string) (faults []readFault) {
	t.Helper()
	t.Logf("%d distinct reads", len(reads))
	serverError := []string{"--status", "500"}
	if os.Getenv("TAZUNA_TEST_CHAOS") != "" {
		for _, read := range reads {
			faults = append(faults, readFault{read, serverError}, readFault{read, []string{"--delay", "10s"}})
		}
		return faults
	}
	lists := slices.DeleteFunc(reads, func(read string) bool { return !strings.HasPrefix(read, "verb=list") })
	for i := range sampleReads {
		faults = append(faults, readFault{lists[(2*i+1)*len(lists)/(2*sampleReads)], serverError})
	}
	return faults
}

// listReads returns a match for each distinct read of a run, with ID instead of the testbed's name. Dry runs count.
func (w *testbed) listReads(t *testing.T, agent string) []string {
	t.Helper()
	reads := sets.New[string]()
	for line := range strings.Lines(w.control(t, "requests", "--user-agent", agent, "--list")) {
		var r struct {
			Method, Verb, Path string
			DryRun             bool
		}
		require.NoError(t, json.Unmarshal([]byte(line), &r))
		path, _, _ := strings.Cut(strings.ReplaceAll(r.Path, w.id, "ID"), "?")
		if r.Method == http.MethodGet || r.DryRun {
			reads.Insert(fmt.Sprintf("verb=%s,writes=false,path=%s", r.Verb, path))
		}
	}
	return sets.List(reads)
}

func listChanged(before, after map[string]string) (keys []string) {
	for _, key := range sets.List(sets.KeySet(before).Union(sets.KeySet(after))) {
		if before[key] != after[key] {
			keys = append(keys, key)
		}
	}
	return keys
}

var vaults = schema.GroupVersionResource{Group: "reads.example", Version: "v1", Resource: "vaults"}

// readContent returns the values that the commands may change. A terminating object counts as deleted.
func (w *testbed) readContent(t *testing.T) map[string]string {
	t.Helper()
	core := corev1.SchemeGroupVersion.WithResource
	apps := appsv1.SchemeGroupVersion.WithResource
	content := map[string]string{}
	for _, suffix := range []string{"", "-pr-1", "-shared"} {
		namespace, err := w.client.Resource(core("namespaces")).Get(t.Context(), w.id+suffix, metav1.GetOptions{})
		if apierrors.IsNotFound(err) || err == nil && namespace.GetDeletionTimestamp() != nil {
			continue
		}
		require.NoError(t, err)
		content["namespace ID"+suffix] = "active"
		for _, gvr := range []schema.GroupVersionResource{
			core("configmaps"), core("secrets"), core("services"), core("persistentvolumeclaims"), apps("deployments"), apps("statefulsets"), vaults,
		} {
			list, err := w.client.Resource(gvr).Namespace(w.id+suffix).List(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			for _, u := range list.Items {
				isBookkeeping := u.GetName() == "kube-root-ca.crt" || strings.HasPrefix(u.GetName(), "tazuna-secret-history-")
				if u.GetDeletionTimestamp() == nil && !isBookkeeping {
					key := fmt.Sprintf("%s ID%s/%s", gvr.Resource, suffix, u.GetName())
					content[key] = fmt.Sprint(u.Object["data"], object.Field(u.Object, "spec", "selector"), object.Field(u.Object, "spec", "replicas"))
				}
			}
		}
	}
	return content
}

// listRecorded returns the objects in the records of the testbed.
func (w *testbed) listRecorded(t *testing.T) (refs []string) {
	t.Helper()
	configMaps := w.client.Resource(corev1.SchemeGroupVersion.WithResource("configmaps")).Namespace("tazuna")
	for _, suffix := range []string{"", "-pr-1"} {
		record, err := configMaps.Get(t.Context(), "tazuna-state-"+w.id+suffix, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			continue
		}
		require.NoError(t, err)
		for _, key := range fields.SortedKeys(fields.MapAt(record.Object, "data")) {
			refs = append(refs, strings.ReplaceAll(key, w.id, "ID"))
		}
	}
	return refs
}

// copyFile writes a file of testdata/failed-reads, with pairs of old and new texts.
func (w *testbed) copyFile(t *testing.T, name string, replacements ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "failed-reads", name))
	require.NoError(t, err)
	return w.write(t, name, strings.NewReplacer(replacements...).Replace(string(text)))
}

// arrangePrune applies objects that others need, and a count of replicas that an autoscaler takes over.
func arrangePrune(t *testing.T, w *testbed) []string {
	t.Helper()
	large := w.copyFile(t, "small.yaml", "size: small", "size: large", "spec:\n", "spec:\n  replicas: 2\n")
	w.must(t, w.apply(large, "-f", w.copyFile(t, "extra.yaml"))...)
	owner, err := w.client.Resource(vaults).Namespace(w.id).Get(t.Context(), "owner", metav1.GetOptions{})
	require.NoError(t, err)
	w.create(t, corev1.SchemeGroupVersion.WithResource("secrets"), fmt.Sprintf(`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"owned","namespace":%q,
		"ownerReferences":[{"apiVersion":"reads.example/v1","kind":"Vault","name":"owner","uid":%q}]}}`, w.id, owner.GetUID()))
	w.must(t, "apply", w.id+"-others", "--yes", "--wait=false", "-n", w.id, "-f", w.copyFile(t, "others.yaml"))
	return w.apply(w.copyFile(t, "small.yaml"))
}

func arrangeRollback(t *testing.T, w *testbed) []string {
	t.Helper()
	w.must(t, w.apply(w.copyFile(t, "small.yaml"))...)
	arrangePrune(t, w)
	return []string{"rollback", w.id, "--yes", "--prune", "--prune-protected"}
}

// arrangeWarning mistypes the selector of a Service.
func arrangeWarning(t *testing.T, w *testbed) []string {
	t.Helper()
	w.must(t, w.apply(w.copyFile(t, "small.yaml"))...)
	mistyped := w.copyFile(t, "small.yaml", "selector: {app: web}", "selector: {app: wbe}", "web:1", "web:2", "size: small", "size: large")
	return w.apply(mistyped, "--fail-on", "warning")
}

func arrangePreview(t *testing.T, w *testbed) []string {
	t.Helper()
	w.copyFile(t, "preview.yaml")
	file := w.copyFile(t, "tazuna.yaml")
	w.must(t, "apply", "--yes", "-f", file, "-e", "pr-1")
	w.create(t, vaults, fmt.Sprintf(`{"apiVersion":"reads.example/v1","kind":"Vault","metadata":{"name":"theirs","namespace":"%s-shared"}}`, w.id))
	return []string{"destroy", "--yes", "-f", file, "-e", "pr-1", "--prune-protected"}
}
