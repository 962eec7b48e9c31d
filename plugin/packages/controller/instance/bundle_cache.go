package instance

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// Shared is the part of a bundle that all its instances share. It is immutable.
type Shared struct {
	Package *source.Package
	Schemas schema.Set
	// Template is nil if the package has no templates.
	Template *render.Template
	// Static holds the content of values.yaml, or nil if the file is missing.
	Static map[string]any
	// Warnings are about the bundle.
	Warnings []yamlio.Finding
}

// BundleCache keeps shared bundles open. It is safe for concurrent use. The zero value is ready
// to use.
type BundleCache struct {
	mu  sync.Mutex
	all map[string]*cacheEntry
}

// cacheEntry is the entry of a bundle that is open or being read.
type cacheEntry struct {
	// done is closed when the bundle has been read. Then shared or err is set.
	done   chan struct{}
	shared *Shared
	err    error
	// users counts the callers that need the bundle, including those waiting for it. At 0,
	// the entry is removed.
	users int
}

// Take returns the bundle in a directory, and opens it if necessary. The caller must return
// it with Give. version overrides the version in package.yaml, unless it is "". A slow read
// blocks only callers that need the same bundle.
func (s *BundleCache) Take(ctx context.Context, dir, version string) (*Shared, error) {
	key := dir + "\x00" + version
	at, first := s.acquireEntry(key)
	if first {
		// Other callers may wait for the result, so the read continues if this caller gives
		// up.
		at.shared, at.err = read(context.WithoutCancel(ctx), dir, version)
		close(at.done)
	}
	var err error
	select {
	case <-at.done:
		if err = at.err; err == nil {
			return at.shared, nil
		}
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	return nil, joinErrors(err, s.releaseEntry(key, at))
}

// acquireEntry finds or creates an entry. If first is true, the caller must read the bundle.
func (s *BundleCache) acquireEntry(key string) (at *cacheEntry, first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at, ok := s.all[key]; ok {
		at.users++
		return at, false
	}
	if s.all == nil {
		s.all = map[string]*cacheEntry{}
	}
	at = &cacheEntry{done: make(chan struct{}), users: 1}
	s.all[key] = at
	return at, true
}

// releaseEntry releases an entry. After a failure, the next caller reads the bundle again.
func (s *BundleCache) releaseEntry(key string, at *cacheEntry) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	at.users--
	if at.users > 0 {
		return nil
	}
	delete(s.all, key)
	if at.shared == nil {
		return nil
	}
	return at.shared.Package.Close()
}

// Give releases a bundle that Take returned.
func (s *BundleCache) Give(shared *Shared) error {
	s.mu.Lock()
	for key, at := range s.all {
		select {
		case <-at.done:
			if at.shared == shared {
				s.mu.Unlock()
				return s.releaseEntry(key, at)
			}
		default: // still being read
		}
	}
	s.mu.Unlock()
	return nil
}

func read(ctx context.Context, dir, version string) (_ *Shared, err error) {
	p, err := source.Opener{}.Open(ctx, dir)
	if err != nil {
		return nil, err
	}
	s, err := readShared(p, version)
	if err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return s, nil
}

// readShared reads the schemas and templates of an open bundle.
func readShared(p *source.Package, version string) (*Shared, error) {
	if version != "" {
		p.Definition.Version = version
	}
	s := &Shared{Package: p, Warnings: p.Warnings}
	set, findings := schema.Load(p.SettingsSchema, p.ValuesSchema)
	if err := bundle.AsError(findings); err != nil {
		return nil, fmt.Errorf("package %s: %w", p.Definition.Name, err)
	}
	s.Schemas = set
	s.Warnings = append(s.Warnings, bundle.Warnings(findings)...)
	if !p.Renders {
		return s, nil
	}
	var err error
	s.Template, err = render.New(p.Bundle)
	if err != nil {
		return nil, err
	}
	s.Static, err = s.Template.Static()
	if err != nil {
		return nil, err
	}
	return s, nil
}
