package cluster

import "context"

// ReadKindsAhead starts the discovery of kinds in the background. If it fails, Mapping tries again and
// returns the error.
func (c *Client) ReadKindsAhead(ctx context.Context) {
	go c.loadGroups(ctx)
}

// ReadSchemasAhead is like ReadKindsAhead for a run that compares objects. On a machine without a cache, it also
// reads the list of schemas. Elsewhere an unchanged run may need none.
func (c *Client) ReadSchemasAhead(ctx context.Context) {
	isDownloaded := make(chan bool, 1)
	go func() { isDownloaded <- c.loadGroups(ctx) }()
	go func() {
		lacksCache := true
		select {
		case <-c.discovery.downloading:
		case lacksCache = <-isDownloaded:
		}
		if lacksCache {
			_, _ = c.listSchemas(ctx) // Schema tries again and returns the error
		}
	}()
}

// loadGroups reports whether the groups came from the server, and not from the cache on disk.
func (c *Client) loadGroups(ctx context.Context) (isDownloaded bool) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	_, err := c.group(ctx, "")
	return err == nil && c.discovery.isCurrent(ctx)
}
