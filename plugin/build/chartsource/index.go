package chartsource

import (
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// index holds the fields of index.yaml that this package uses.
type index struct {
	Entries map[string][]indexEntry `json:"entries"`
}

// indexEntry is one version of a chart.
type indexEntry struct {
	Version string   `json:"version"`
	URLs    []string `json:"urls"`
	Digest  string   `json:"digest"`
}

// Repositories holds the chart repositories of one run, so that each index is fetched and parsed
// once. A failure is kept too. The zero value is ready, and it is safe for concurrent use.
type Repositories struct {
	mu   sync.Mutex
	open map[string]*web
}

// share returns the connection that an earlier source with the same address and settings has
// opened, or opens it. A nil *Repositories shares nothing.
func (r *Repositories) share(s Source, open func() (*web, error)) (*web, error) {
	if r == nil {
		return open()
	}
	s.Name, s.Version = "", ""
	key := fmt.Sprintf("%#v", s)
	r.mu.Lock()
	defer r.mu.Unlock()
	if w := r.open[key]; w != nil {
		return w, nil
	}
	w, err := open()
	if r.open == nil {
		r.open = map[string]*web{}
	}
	r.open[key] = w
	return w, err
}

// entries returns the index entries of a chart.
func (w *web) entries(ctx context.Context, name string) ([]indexEntry, error) {
	w.indexOnce.Do(func() { w.index, w.indexErr = w.readIndex(ctx) })
	if w.indexErr != nil {
		return nil, w.indexErr
	}
	entries := w.index.Entries[name]
	if len(entries) == 0 {
		return nil, fmt.Errorf("the repository has no chart %q", name)
	}
	return entries, nil
}

func (w *web) readIndex(ctx context.Context) (all index, err error) {
	data, err := w.fetchIndex(ctx)
	if err != nil {
		return all, fmt.Errorf("read index.yaml: %w", err)
	}
	if err := yamlio.Unmarshal(data, "", &all); err != nil {
		return all, fmt.Errorf("index.yaml isn't a valid chart repository index: %w", err)
	}
	return all, nil
}

// fetchIndex fetches index.yaml. An offline run uses the cached copy.
func (w *web) fetchIndex(ctx context.Context) ([]byte, error) {
	kept := w.kept("index-" + sumOf([]byte(w.base.String())) + ".yaml")
	if w.offline {
		data, err := os.ReadFile(kept)
		if err != nil {
			return nil, fmt.Errorf("offline, and the repository index isn't cached: %w", err)
		}
		return data, nil
	}
	data, err := w.getText(ctx, w.base.JoinPath("index.yaml"), maxIndex)
	if err != nil {
		return nil, err
	}
	return data, w.keep(kept, data)
}
