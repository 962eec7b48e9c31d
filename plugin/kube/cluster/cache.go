package cluster

import "sync"

// Cache computes each value once, such as the answer to a request. The zero value is empty, and safe for concurrent use.
type Cache[K comparable, V any] struct {
	mu      sync.Mutex
	entries map[K]func() (V, error)
}

// Get returns the result of the first call with this key.
func (c *Cache[K, V]) Get(key K, compute func() (V, error)) (V, error) {
	c.mu.Lock()
	if c.entries == nil {
		c.entries = map[K]func() (V, error){}
	}
	if c.entries[key] == nil {
		c.entries[key] = sync.OnceValues(compute)
	}
	read := c.entries[key]
	c.mu.Unlock()
	return read()
}
