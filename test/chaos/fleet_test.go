package chaos

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// stuckName is the application whose Job never completes.
const stuckName = "stuck"

// fleetVersions returns the versions of the package that the other applications use.
func fleetVersions() []string { return []string{"v1.0.0", "v1.1.0"} }

// fleet is a testbed with applications and their controller.
type fleet struct {
	*testbed
	// want has the desired version of each application, without deleted ones.
	want       map[string]string
	controller *started
	// deletions is the number of applications that the test has deleted.
	deletions int

	mu    sync.Mutex
	gone  int      // applications whose deletion was observed
	early []string // objects that were left when their application disappeared
}

// newFleet starts a controller with a repository and the stuck application. It waits until the
// repository was scanned.
func newFleet(t *testing.T, p plane) *fleet {
	t.Helper()
	f := &fleet{testbed: newTestbed(t, p, "fleet"), want: map[string]string{}}
	f.start(t)
	t.Cleanup(func() { // show the controller's log if the test has failed
		if f.controller != nil {
			_ = f.controller.command.Process.Kill()
			_ = f.controller.command.Wait()
			t.Logf("the log of the last controller:\n%s", f.controller.out)
		}
	})
	f.eventually(t, "the definitions exist", func() string {
		_, err := f.list(t.Context(), deckhouse("applications"), "")
		return missing(err)
	})
	repository := f.repository(t)
	f.eventually(t, "the repository exists", func() string {
		u := parsed(t, fmt.Sprintf(`{"apiVersion":"deckhouse.io/v1alpha1","kind":"PackageRepository","metadata":{"name":"main"},"spec":{"registry":{"repo":%q}}}`, repository))
		_, err := f.client.Resource(deckhouse("packagerepositories")).Create(t.Context(), u, metav1.CreateOptions{})
		return missing(err)
	})
	f.eventually(t, "all versions are known", f.unknownVersions(t))
	f.watchDeletions(t)
	f.add(t, stuckName, stuckName, fleetVersions()[0])
	return f
}

// start starts the controller without leader election. Otherwise it would wait until the Lease of a
// killed controller has expired.
func (f *fleet) start(t *testing.T) {
	t.Helper()
	f.controller = f.prepareFor(t, 4*time.Hour, "packages", "controller", "--leader-elect=false",
		"--socket", filepath.Join(f.dir, "ctl", "s"), "--packages-dir", filepath.Join(f.home, "bundles"))
	require.NoError(t, f.controller.command.Start())
}

// kill kills the controller with SIGKILL. It fails if the controller had already ended.
func (f *fleet) kill(t *testing.T) {
	t.Helper()
	c := f.controller
	f.controller = nil
	_ = c.command.Process.Kill() // checked below
	o := c.end(t)
	require.True(t, o.killed, "the controller exited unexpectedly with code %d:\n%s", o.code, o.text)
}

// stop interrupts the controller.
func (f *fleet) stop(t *testing.T) { t.Helper(); f.end(t, os.Interrupt) }

// end ends the controller with a signal that it can handle.
func (f *fleet) end(t *testing.T, with os.Signal) {
	t.Helper()
	c := f.controller
	f.controller = nil
	require.NoError(t, c.command.Process.Signal(with))
	o := c.end(t)
	require.Zero(t, o.code, o.text)
}

// add creates an application.
func (f *fleet) add(t *testing.T, name, packageName, version string) {
	t.Helper()
	f.create(t, deckhouse("applications"), fmt.Sprintf(`{"apiVersion":"deckhouse.io/v1alpha1","kind":"Application","metadata":{"name":%q,"namespace":%q},
		"spec":{"packageName":%q,"packageVersion":%q,"packageRepositoryName":"main"}}`, name, f.id, packageName, version))
	f.want[name] = version
}

// move changes the version of an application.
func (f *fleet) move(t *testing.T, name, version string) {
	t.Helper()
	_, err := f.client.Resource(deckhouse("applications")).Namespace(f.id).Patch(t.Context(), name, types.MergePatchType,
		fmt.Appendf(nil, `{"spec":{"packageVersion":%q}}`, version), metav1.PatchOptions{})
	require.NoError(t, err)
	f.want[name] = version
}

// remove deletes an application.
func (f *fleet) remove(t *testing.T, name string) {
	t.Helper()
	require.NoError(t, f.client.Resource(deckhouse("applications")).Namespace(f.id).Delete(t.Context(), name, metav1.DeleteOptions{}))
	delete(f.want, name)
	f.deletions++
}

// watchDeletions checks for remaining objects whenever an application disappears.
func (f *fleet) watchDeletions(t *testing.T) {
	t.Helper()
	longest := int64((4 * time.Hour).Seconds())
	w, err := f.client.Resource(deckhouse("applications")).Namespace(f.id).Watch(t.Context(), metav1.ListOptions{TimeoutSeconds: &longest})
	require.NoError(t, err)
	t.Cleanup(w.Stop)
	ctx := t.Context()
	go func() {
		for event := range w.ResultChan() {
			u, ok := event.Object.(*unstructured.Unstructured)
			if event.Type != watch.Deleted || !ok {
				continue
			}
			left, err := f.objects(ctx, u.GetName(), rendered())
			if err != nil {
				left = []string{err.Error()}
			}
			f.mu.Lock()
			f.gone++
			f.early = append(f.early, left...)
			f.mu.Unlock()
		}
	}()
}

// departed returns the number of applications that have disappeared, and the objects that they
// left.
func (f *fleet) departed() (int, []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.gone, slices.Clone(f.early)
}

// rendered returns the kinds that the controller creates for an application.
func rendered() []schema.GroupVersionResource {
	return []schema.GroupVersionResource{
		{Version: "v1", Resource: "configmaps"},
		{Version: "v1", Resource: "services"},
		{Version: "v1", Resource: "secrets"},
		{Group: "apps", Version: "v1", Resource: "deployments"},
		{Group: "batch", Version: "v1", Resource: "jobs"},
	}
}

// all also returns the kinds that Kubernetes creates for them.
func all() []schema.GroupVersionResource {
	return append(rendered(), schema.GroupVersionResource{Version: "v1", Resource: "pods"},
		schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "replicasets"})
}

func deckhouse(resource string) schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: "deckhouse.io", Version: "v1alpha1", Resource: resource}
}

// objects returns the names of an application's objects, including the revisions of its release.
func (f *fleet) objects(ctx context.Context, application string, kinds []schema.GroupVersionResource) ([]string, error) {
	var out []string
	for _, gvr := range kinds {
		items, err := f.list(ctx, gvr, f.id)
		if err != nil {
			return nil, err
		}
		for i := range items {
			if name := items[i].GetName(); ownerOf(f.id, name) == application {
				out = append(out, gvr.Resource+"/"+name)
			}
		}
	}
	return out, nil
}

// ownerOf returns the application in the name of an object, or "" if the name has no application.
func ownerOf(namespace, name string) string {
	if rest, ok := strings.CutPrefix(name, "d8a-"); ok {
		owner, _, _ := strings.Cut(rest, "-")
		return owner
	}
	if rest, ok := strings.CutPrefix(name, "sh.helm.release.v1."+namespace+"."); ok {
		owner, _, _ := strings.Cut(rest, ".")
		return owner
	}
	return ""
}

// list lists objects. It repeats the request if the server is busy.
func (f *fleet) list(ctx context.Context, gvr schema.GroupVersionResource, namespace string) ([]unstructured.Unstructured, error) {
	for try := 1; ; try++ {
		list, err := f.client.Resource(gvr).Namespace(namespace).List(ctx, metav1.ListOptions{})
		busy := apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err) || apierrors.IsTooManyRequests(err) || apierrors.IsServiceUnavailable(err)
		switch {
		case err == nil:
			return list.Items, nil
		case !busy || try == 10:
			return nil, err
		}
		time.Sleep(time.Second)
	}
}

// longestWait is much longer than any step takes, but shorter than the timeout of an apply. So the
// test fails if the stuck application blocks the others.
const longestWait = 4 * time.Minute

// eventually waits until problem returns an empty text.
func (f *fleet) eventually(t *testing.T, what string, problem func() string) {
	t.Helper()
	var last string
	for until := time.Now().Add(longestWait); ; time.Sleep(200 * time.Millisecond) {
		if last = problem(); last == "" {
			return
		}
		if time.Now().After(until) {
			break
		}
	}
	require.Fail(t, "timed out waiting until "+what, last)
}

// missing returns an error that disappears once the definitions are served.
func missing(err error) string {
	if err == nil || apierrors.IsAlreadyExists(err) {
		return ""
	}
	return err.Error()
}

func parsed(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	require.NoError(t, u.UnmarshalJSON([]byte(text)))
	return u
}
