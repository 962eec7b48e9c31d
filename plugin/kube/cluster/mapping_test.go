package cluster

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/cli-runtime/pkg/genericclioptions"
)

func groupKind(group, kind string) schema.GroupKind {
	return schema.GroupKind{Group: group, Kind: kind}
}

func TestMapping(t *testing.T) {
	bothFormats(t, func(t *testing.T, s *groupServer) {
		s.serve(coreGroup, appsGroup, demoGroup)
		c := connectTo(t, s)

		m := mustMap(t, c, "apps", "Deployment", "v1")
		assert.Equal(t, schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}, m.GVR)
		assert.Equal(t, schema.GroupVersionKind{Group: "apps", Version: "v1", Kind: "Deployment"}, m.GVK)
		assert.True(t, m.Namespaced)
		assert.True(t, m.HasStatus())
		assert.Equal(t, sets.New("status", "scale"), m.Subresources)
		assert.True(t, m.Can("list"))
		assert.False(t, m.Can("patch"))

		m = mustMap(t, c, "", "Namespace", "v1")
		assert.Equal(t, "namespaces", m.GVR.Resource)
		assert.False(t, m.Namespaced)
		assert.False(t, m.HasStatus())

		assert.Equal(t, "v2", mustMap(t, c, "demo.example", "Widget", "").GVK.Version, "the preferred version")
		assert.Equal(t, "v1", mustMap(t, c, "demo.example", "Old", "").GVK.Version, "the preferred version that has the kind")
		assert.Equal(t, "v1", mustMap(t, c, "demo.example", "Widget", "v1").GVK.Version)
	})
}

func TestMappingMisses(t *testing.T) {
	tests := []struct {
		name    string
		gk      schema.GroupKind
		version string
		served  []string
	}{
		{"unknown group", groupKind("nope.example", "Thing"), "v1", nil},
		{"unknown group, any version", groupKind("nope.example", "Thing"), "", nil},
		{"unknown kind", groupKind("apps", "Thing"), "v1", nil},
		{"unknown kind, any version", groupKind("demo.example", "Thing"), "", nil},
		{"removed version", groupKind("apps", "Deployment"), "v1beta1", []string{"v1"}},
		{"several served versions", groupKind("demo.example", "Widget"), "v1alpha1", []string{"v2", "v1"}},
		{"kind is in the other version", groupKind("demo.example", "Old"), "v2", []string{"v1"}},
		{"unknown kind of the core group", groupKind("", "Thing"), "v1", nil},
	}
	bothFormats(t, func(t *testing.T, s *groupServer) {
		s.serve(coreGroup, appsGroup, demoGroup)
		c := connectTo(t, s)
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				_, err := c.Mapping(t.Context(), tt.gk, tt.version)
				var miss *ErrNoKind
				require.ErrorAs(t, err, &miss)
				assert.Equal(t, ErrNoKind{GroupKind: tt.gk, Version: tt.version, Served: tt.served}, *miss)
			})
		}
	})
}

// Discovery is downloaded once, and once more for all misses together.
func TestDiscoveryIsDownloadedOnce(t *testing.T) {
	s := &groupServer{groups: []servedGroup{coreGroup, appsGroup, demoGroup}}
	c := connectTo(t, s)
	for range 3 {
		mustMap(t, c, "apps", "Deployment", "v1")
		mustMap(t, c, "demo.example", "Widget", "")
	}
	assert.Equal(t, 2, s.take(), "only /api and /apis are requested")
	for _, kind := range []string{"A", "B", "C"} {
		_, err := c.Mapping(t.Context(), groupKind("nope.example", kind), "v1")
		require.Error(t, err)
	}
	assert.Equal(t, 2, s.take(), "three misses share one refresh")
	mustMap(t, c, "apps", "Deployment", "v1")
	assert.Zero(t, s.take())
}

func TestDiscoveryCacheOnDisk(t *testing.T) {
	s := &groupServer{groups: []servedGroup{coreGroup, appsGroup}}
	cache := filepath.Join(t.TempDir(), "kube-cache")
	first := connectTo(t, s)
	address := first.base.String()
	share := func(o *Options) { flagsOf(o).CacheDir = &cache }

	mustMap(t, connectAt(t, address, share), "apps", "Deployment", "v1")
	s.take()
	mustMap(t, connectAt(t, address, share), "apps", "Deployment", "v1")
	assert.Zero(t, s.take(), "the next run uses kubectl's cache")

	s.serve(coreGroup, appsGroup, demoGroup)
	mustMap(t, connectAt(t, address, share), "demo.example", "Widget", "v2")
	assert.Equal(t, 2, s.take(), "a kind that isn't in the cache refreshes it")

	_, err := connectAt(t, address, share).Mapping(t.Context(), groupKind("apps", "Deployment"), "v1beta1")
	require.Error(t, err)
	assert.Equal(t, 2, s.take(), "a version that isn't in the cache refreshes it")
}

func TestKindAddedDuringTheRun(t *testing.T) {
	bothFormats(t, func(t *testing.T, s *groupServer) {
		s.serve(coreGroup, appsGroup)
		c := connectTo(t, s)
		mustMap(t, c, "apps", "Deployment", "v1")
		_, err := c.Mapping(t.Context(), groupKind("demo.example", "Widget"), "v2")
		require.Error(t, err)

		s.serve(coreGroup, appsGroup, demoGroup)
		_, err = c.Mapping(t.Context(), groupKind("demo.example", "Widget"), "v2")
		require.Error(t, err, "without InvalidateDiscovery the kind stays unknown")
		s.take()
		c.InvalidateDiscovery()
		mustMap(t, c, "apps", "Deployment", "v1")
		assert.Zero(t, s.take(), "known kinds are still cached")
		mustMap(t, c, "demo.example", "Widget", "v2")
		assert.NotZero(t, s.take())
		c.InvalidateDiscovery()
		mustMap(t, c, "demo.example", "Widget", "v1")
		assert.Zero(t, s.take())
	})
}

func TestKindsDeletedOneAfterAnotherAreAllMissing(t *testing.T) {
	bothFormats(t, func(t *testing.T, s *groupServer) {
		groups := []servedGroup{demoGroup, appsGroup, coreGroup}
		s.serve(groups...)
		c := connectTo(t, s)
		for i, gk := range []schema.GroupKind{groupKind("demo.example", "Widget"), groupKind("apps", "Deployment")} {
			m := mustMap(t, c, gk.Group, gk.Kind, "")
			s.serve(groups[i+1:]...)
			_, err := c.List(t.Context(), m, ListOptions{})
			require.ErrorAs(t, err, new(*ErrNoKind))
			_, err = c.Mapping(t.Context(), gk, "")
			require.ErrorAs(t, err, new(*ErrNoKind), gk.Kind)
		}
	})
}

// A proxy may answer 404 for a kind that discovery lists.
func TestRefusedKindDownloadsDiscoveryOnce(t *testing.T) {
	s := &groupServer{groups: []servedGroup{coreGroup, appsGroup}}
	c := connectTo(t, s)
	for _, requests := range []int{3, 3, 1, 1} {
		_, err := c.List(t.Context(), mustMap(t, c, "apps", "Deployment", ""), ListOptions{})
		require.ErrorAs(t, err, new(*ErrNoKind))
		assert.Equal(t, requests, s.take())
	}
}

// A broken group only affects its own objects.
func TestBrokenGroup(t *testing.T) {
	whole := servedGroup{"broken.demo.example", []servedVersion{{name: "v1", broken: true}}}
	half := servedGroup{"half.example", []servedVersion{
		{name: "v1", kinds: map[string]bool{"Widget": true}},
		{name: "v2", broken: true},
	}}
	bothFormats(t, func(t *testing.T, s *groupServer) {
		s.serve(coreGroup, whole, appsGroup, half)
		c := connectTo(t, s)
		mustMap(t, c, "apps", "Deployment", "v1")
		mustMap(t, c, "half.example", "Widget", "v1")
		mustMap(t, c, "half.example", "Widget", "")

		var broken *ErrUnavailable
		_, err := c.Mapping(t.Context(), groupKind("broken.demo.example", "Thing"), "v1")
		require.ErrorAs(t, err, &broken)
		assert.Equal(t, schema.GroupVersion{Group: "broken.demo.example", Version: "v1"}, broken.GroupVersion)
		_, err = c.Mapping(t.Context(), groupKind("broken.demo.example", "Thing"), "")
		require.ErrorAs(t, err, &broken)
		_, err = c.Mapping(t.Context(), groupKind("half.example", "Widget"), "v2")
		require.ErrorAs(t, err, &broken)
		assert.Equal(t, "v2", broken.GroupVersion.Version)

		var miss *ErrNoKind
		_, err = c.Mapping(t.Context(), groupKind("apps", "Thing"), "v1")
		require.ErrorAs(t, err, &miss)

		// The service becomes available again.
		s.serve(coreGroup, servedGroup{"broken.demo.example", []servedVersion{{name: "v1", kinds: map[string]bool{"Thing": true}}}}, appsGroup, half)
		c.InvalidateDiscovery()
		mustMap(t, c, "broken.demo.example", "Thing", "v1")
	})
}

func TestDiscoveryThatFails(t *testing.T) {
	t.Run("refused", func(t *testing.T) {
		s := &groupServer{fail: refuse(403, metav1.StatusReasonForbidden, "no discovery for you")}
		_, err := connectTo(t, s).Mapping(t.Context(), groupKind("apps", "Deployment"), "v1")
		assert.True(t, apierrors.IsForbidden(err))
		require.ErrorContains(t, err, "discover the API groups: ")
		var miss *ErrNoKind
		assert.NotErrorAs(t, err, &miss, "an unreadable group doesn't mean that the kind is missing")
	})
	t.Run("passing", func(t *testing.T) {
		s := &groupServer{groups: []servedGroup{coreGroup, appsGroup}}
		first := true
		s.fail = refuse(500, metav1.StatusReasonInternalError, "etcdserver: leader changed")
		clk := newHurry()
		c := connectTo(t, s, withClock(clk))
		c.jitter = func() float64 {
			if first {
				s.mu.Lock()
				s.fail = nil
				s.mu.Unlock()
			}
			first = false
			return 0
		}
		mustMap(t, c, "apps", "Deployment", "v1")
		assert.NotEmpty(t, clk.pauses)
	})
	t.Run("connection refused, with a cache", func(t *testing.T) {
		s := &groupServer{groups: []servedGroup{coreGroup, appsGroup}}
		cache := filepath.Join(t.TempDir(), "kube-cache")
		share := func(o *Options) { flagsOf(o).CacheDir = &cache }
		server := httptest.NewServer(s)
		mustMap(t, connectAt(t, server.URL, share), "apps", "Deployment", "v1")
		server.Close()

		clk := newHurry()
		c := connectAt(t, server.URL, share, withClock(clk))
		m := mustMap(t, c, "apps", "Deployment", "v1")
		_, err := c.List(t.Context(), m, ListOptions{})
		require.Regexp(t, refusedPattern, err)
		assert.Zero(t, clk.waited(), "cached discovery doesn't count as an answer of the server")
	})
	t.Run("connection refused", func(t *testing.T) {
		_, err := connectAt(t, "http://127.0.0.1:1", withClock(newHurry())).Mapping(t.Context(), groupKind("apps", "Deployment"), "v1")
		require.Regexp(t, refusedPattern, err)
		var miss *ErrNoKind
		assert.NotErrorAs(t, err, &miss)
	})
}

func TestAMissingOptionalKindDownloadsNoDiscovery(t *testing.T) {
	bothFormats(t, func(t *testing.T, s *groupServer) {
		var published atomic.Value
		published.Store("Other")
		mux := http.NewServeMux()
		mux.Handle("/", s)
		mux.Handle("/openapi/v3", answer(200, `{"paths":{"apis/demo.example/v1":{"serverRelativeURL":"/schema"}}}`))
		mux.HandleFunc("/schema", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"components":{"schemas":{"K":{"x-kubernetes-group-version-kind":[
				{"group":"demo.example","version":"v1","kind":%q}]}}}}`, published.Load())
		})
		s.serve(coreGroup, appsGroup)
		c := connectTo(t, mux)
		mustMap(t, c, "apps", "Deployment", "v1")
		s.take()

		_, err := c.OptionalMapping(t.Context(), groupKind("demo.example", "Widget"))
		assert.True(t, isMiss(err), "%v", err)
		assert.Nil(t, c.schemas.paths, "a discovery that was just downloaded needs no check")

		c = reconnect(t, c)
		_, err = c.OptionalMapping(t.Context(), groupKind("demo.example", "Widget"))
		assert.True(t, isMiss(err), "%v", err)
		assert.Zero(t, s.take())

		s.serve(coreGroup, appsGroup, demoGroup)
		published.Store("Widget")
		c.schemas = newSchemaStore("", "")
		m, err := c.OptionalMapping(t.Context(), groupKind("demo.example", "Widget"))
		require.NoError(t, err, "the server has the kind now, although the cached discovery lacks it")
		assert.Equal(t, "widgets", m.GVR.Resource)
	})
}

func TestOnlyCachedKindsAreDownloadedAgain(t *testing.T) {
	bothFormats(t, func(t *testing.T, s *groupServer) {
		listServed := func(c *Client) []string {
			c.ForgetCachedKinds(t.Context())
			served, _, err := c.ListServed(t.Context())
			require.NoError(t, err)
			return served
		}
		s.serve(coreGroup, appsGroup)
		c := connectTo(t, s)
		listServed(c)
		s.take()
		listServed(c)
		assert.Zero(t, s.take())

		s.serve(coreGroup, appsGroup, demoGroup)
		assert.Contains(t, listServed(reconnect(t, c)), "demo.example/v1/Widget")
	})
}

// reconnect returns the client of a later run with the same cache on disk.
func reconnect(t *testing.T, c *Client) *Client {
	t.Helper()
	earlier, ok := c.getter.(*genericclioptions.ConfigFlags)
	require.True(t, ok)
	flags := Flags()
	flags.KubeConfig = earlier.KubeConfig
	flags.APIServer = earlier.APIServer
	flags.CacheDir = earlier.CacheDir
	later, err := Connect(Options{Getter: flags})
	require.NoError(t, err)
	return later
}

func TestOnlyPut(t *testing.T) {
	tests := map[string]struct {
		verbs []string
		want  bool
	}{
		"all verbs": {[]string{"get", "list", "create", "update", "patch", "delete"}, false},
		"no patch":  {[]string{"get", "list", "create", "update", "delete"}, true},
		"no verbs":  {nil, false},
		"read only": {[]string{"get", "list"}, false},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			m := Mapping{Verbs: sets.New(tt.verbs...)}
			require.Equal(t, tt.want, m.SupportsOnlyPut())
		})
	}
}
