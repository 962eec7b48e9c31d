package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// All sixteen requests share one HTTP/2 connection. If the connection is cut, the
// server has already performed some of them and not the others.
func TestLiveCutConnections(t *testing.T) {
	// Not parallel: client-go shares one connection between clients, so a cut would hit other tests.
	agent := fmt.Sprintf("cut-%x", time.Now().UnixNano())
	c := live(t, func(o *Options) { o.UserAgent, o.MaxRequests = agent, 16 })
	ns := namespace(t, c)
	for nth, action := range map[int][]string{
		9:  {"--cut"},
		30: {"--cut-after"},
		51: {"--cut-after"},
		77: {"--status", "429", "--retry-after", "1"},
	} {
		match := fmt.Sprintf("user-agent=%s,writes=true,nth=%d", agent, nth)
		controlplane(t, append([]string{"fault", "--match", match}, action...)...)
	}
	var wg sync.WaitGroup
	for i := range 100 {
		wg.Go(func() {
			body := in(ns, configMap(fmt.Sprintf("many-%d", i), map[string]any{"i": fmt.Sprint(i)}))
			var err error
			if i%2 == 0 {
				_, err = c.Apply(t.Context(), configMaps, body, ApplyOptions{})
			} else {
				_, err = c.Create(t.Context(), configMaps, body, WriteOptions{})
			}
			assert.NoError(t, err)
		})
	}
	wg.Wait()
	all, err := c.List(t.Context(), configMaps, ListOptions{Namespace: ns, FieldSelector: "metadata.name!=kube-root-ca.crt", MetadataOnly: true})
	require.NoError(t, err)
	assert.Len(t, all, 100)
	assert.Less(t, c.Limiter().Window(), 16, "the 429 response halves the window")
}

// controlplane runs a command of the test control plane. Rules with nth only apply once
// and don't need to be removed. Other tests have their own rules.
func controlplane(t *testing.T, args ...string) {
	t.Helper()
	dir, bin := os.Getenv("TAZUNA_TEST_CONTROLPLANE"), os.Getenv("TAZUNA_TEST_BIN")
	if dir == "" || bin == "" {
		t.Skip("needs a control plane: run `make test`")
	}
	args = append([]string{args[0], "--dir", dir}, args[1:]...)
	out, err := exec.CommandContext(t.Context(), filepath.Join(bin, "controlplane"), args...).CombinedOutput()
	require.NoError(t, err, string(out))
}
