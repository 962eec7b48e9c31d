package cluster

import (
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDiscoveryWithoutACacheSendsItsRequestsTogether(t *testing.T) {
	var arrived atomic.Int32
	c := connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived.Add(1)
		assert.Eventually(t, func() bool { return arrived.Load() >= 3 }, 20*time.Second, time.Millisecond, r.URL.Path)
		answer(http.StatusOK, "{}")(w, r)
	}))
	c.ReadSchemasAhead(t.Context())
	c.loadGroups(t.Context())
	_, err := c.listSchemas(t.Context())
	require.NoError(t, err)
	assert.EqualValues(t, 3, arrived.Load(), "/api, /apis and /openapi/v3")
}
