package remote

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
)

const (
	leasePath = "/apis/coordination.k8s.io/v1/namespaces/tazuna-system/leases/packages-controller"
	podPath   = "/api/v1/namespaces/tazuna-system/pods/"
	d8Path    = "/api/v1/namespaces/d8-system/pods"

	lease = `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease",
		"metadata":{"name":"packages-controller","namespace":"tazuna-system","labels":{"app.kubernetes.io/instance":"c-1"}},
		"spec":{"holderIdentity":"host_x","renewTime":"2026-03-02T12:00:00.000000Z"}}`
	noItems = `{"apiVersion":"v1","kind":"PodList","items":[]}`
)

func podJSON(namespace, name, phase, labels string) string {
	return `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"` + name + `","namespace":"` + namespace + `","labels":{` + labels + `}},
		"spec":{"containers":[{"name":"c","args":["packages","controller","--socket=/run/s"]}]},"status":{"phase":"` + phase + `"}}`
}

// finder returns a Finder for a server with fixed answers by path. The body "403" means that
// status. Other paths return 404.
func finder(t *testing.T, answers map[string]string) Finder {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		body, found := answers[r.URL.Path]
		switch {
		case !found:
			w.WriteHeader(http.StatusNotFound)
			body = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","message":"not found","details":{"name":"` + path.Base(r.URL.Path) + `"},"code":404}`
		case body == "403":
			w.WriteHeader(http.StatusForbidden)
			body = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","message":"forbidden","code":403}`
		}
		_, err := w.Write([]byte(body))
		assert.NoError(t, err)
	}))
	t.Cleanup(server.Close)
	flags := cluster.Flags()
	flags.APIServer, flags.CacheDir = &server.URL, new(string)
	*flags.CacheDir = t.TempDir()
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	client, err := cluster.Connect(cluster.Options{Getter: flags})
	require.NoError(t, err)
	return Finder{Client: client, Socket: func(context.Context) (string, error) { return filepath.Join(t.TempDir(), "s"), nil }}
}

func TestFind(t *testing.T) {
	controllerPod := Controller{Container: Container{Namespace: "tazuna-system", Pod: "c-1", Name: "c"}, Socket: "/run/s"}
	theirs := Platform{Container: Container{Namespace: "d8-system", Pod: "d-2", Name: "deckhouse"}}
	d8 := func(pods ...string) string {
		return `{"apiVersion":"v1","kind":"PodList","items":[` + strings.Join(pods, ",") + `]}`
	}
	follower, leader := podJSON("d8-system", "d-1", "Running", ""), podJSON("d8-system", "d-2", "Running", `"leader":"true"`)
	for name, c := range map[string]struct {
		answers map[string]string
		method  Method
		want    any
		err     string
	}{
		"the leading Pod":        {answers: map[string]string{leasePath: lease, podPath + "c-1": podJSON("tazuna-system", "c-1", "Running", "")}, want: controllerPod},
		"a Pod by its host name": {answers: map[string]string{leasePath: strings.Replace(lease, "host_x", "c-1_x", 1), podPath + "c-1": podJSON("tazuna-system", "c-1", "Running", "")}, want: controllerPod},
		"a Pod that doesn't run": {
			answers: map[string]string{leasePath: lease, podPath + "c-1": podJSON("tazuna-system", "c-1", "Failed", "")}, method: Exec,
			err: "the leader Pod tazuna-system/c-1 is not running (Failed)",
		},
		"a missing Pod": {
			answers: map[string]string{leasePath: lease}, method: Exec,
			err: "host_x holds the Lease tazuna-system/packages-controller but isn't a Pod in that namespace: it runs outside the cluster or has exited (last renewal 2026-03-02T12:00:00Z)",
		},
		"a Pod without read permission": {
			answers: map[string]string{leasePath: lease, podPath + "c-1": "403"}, method: Exec,
			err: "can't read the leader Pod tazuna-system/c-1: you need permission to get pods in that namespace",
		},
		"a Lease without read permission": {
			answers: map[string]string{leasePath: "403"}, method: Exec,
			err: "can't read Lease tazuna-system/packages-controller: you need permission to get leases in that namespace",
		},
		"Deckhouse":                  {answers: map[string]string{d8Path: d8(follower, leader)}, want: theirs},
		"Deckhouse without a leader": {answers: map[string]string{d8Path: d8(follower)}, err: "none of the 1 Deckhouse Pods in namespace d8-system is a running leader"},
		"Deckhouse without read permission": {
			answers: map[string]string{d8Path: "403"}, method: Deckhouse,
			err: "can't list Pods in d8-system: you need permission to list pods in that namespace",
		},
		"no leader": {
			answers: map[string]string{d8Path: noItems},
			err:     "exec: no controller holds the Lease tazuna-system/packages-controller; deckhouse: no Deckhouse Pods found in namespace d8-system",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := finder(t, c.answers).Find(t.Context(), c.method)
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			if p, is := got.(Platform); is {
				p.ReadLog = nil // functions can't be compared
				got = p
			}
			assert.Equal(t, c.want, got)
		})
	}
}

// Users can create a Lease and a Pod in their own namespaces. Questions contain settings, so
// they are sent there only if the user names that namespace.
func TestFindSearchesOnlyTheSystemNamespace(t *testing.T) {
	inOther := func(text string) string { return strings.ReplaceAll(text, "tazuna-system", "other") }
	f := finder(t, map[string]string{
		inOther(leasePath): inOther(lease), inOther(podPath) + "c-1": podJSON("other", "c-1", "Running", ""), d8Path: noItems,
		"/apis/coordination.k8s.io/v1/leases": `{"apiVersion":"coordination.k8s.io/v1","kind":"LeaseList","items":[` + inOther(lease) + `]}`,
	})
	const advice = "\nIf the controller was installed in another namespace, use --system-namespace"
	_, err := f.Find(t.Context(), Exec)
	require.EqualError(t, err, "no controller holds the Lease tazuna-system/packages-controller"+advice)
	_, err = f.Find(t.Context(), "")
	require.ErrorContains(t, err, `"packages dev"`+advice)

	f.SystemNamespace = "other"
	found, err := f.Find(t.Context(), Exec)
	require.NoError(t, err)
	assert.Equal(t, Controller{Container: Container{Namespace: "other", Pod: "c-1", Name: "c"}, Socket: "/run/s"}, found)
	f.SystemNamespace = "third"
	_, err = f.Find(t.Context(), Exec)
	require.EqualError(t, err, "no controller holds the Lease third/packages-controller")
}

func TestPodsOf(t *testing.T) {
	for _, c := range []struct {
		leader controller.Leader
		want   []string
	}{
		{controller.Leader{Pod: "c-1", Holder: "c-1_uid"}, []string{"c-1"}},
		{controller.Leader{Pod: "c-1", Holder: "node_uid"}, []string{"c-1", "node"}},
		{controller.Leader{Holder: "node_uid"}, []string{"node"}},
		{controller.Leader{Holder: "odd"}, nil},
	} {
		assert.Equal(t, c.want, podsOf(&c.leader))
	}
}

func TestContainerOf(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "p"}}
	assert.Equal(t, Container{Namespace: "n", Pod: "p"}, containerOf(pod, ""))
	pod.Spec.Containers = []corev1.Container{
		{Name: "proxy", Args: []string{"--socket=/of/proxy"}},
		{Name: "main", Command: []string{"kubectl-tazuna"}, Args: []string{"packages", "controller", "--socket", "/run/s"}},
	}
	assert.Equal(t, "proxy", containerOf(pod, "").Name)
	assert.Equal(t, "main", containerOf(pod, "main").Name)
	pod.Annotations = map[string]string{"kubectl.kubernetes.io/default-container": "main"}
	assert.Equal(t, "main", containerOf(pod, "").Name)
	assert.Equal(t, "/run/s", socketOf(pod, "main"))
	assert.Equal(t, "/of/proxy", socketOf(pod, "proxy"))
	assert.Empty(t, socketOf(pod, "none"))
}
