package chartsource

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// fromRepository reads the index of a repository and fetches the chart's archive.
func (f Fetcher) fromRepository(ctx context.Context, s Source) (*chart.Chart, error) {
	w, err := f.repository(s)
	if err != nil {
		return nil, err
	}
	entry, err := w.find(ctx, s)
	if err != nil {
		return nil, err
	}
	if IsOCI(entry.URLs[0]) { // the login of the repository isn't for that host
		return f.fromRegistry(ctx, Source{
			Name:      entry.URLs[0],
			Version:   entry.Version,
			CAFile:    s.CAFile,
			Insecure:  s.Insecure,
			PlainHTTP: s.PlainHTTP,
		})
	}
	data, err := w.fetchArchive(ctx, entry)
	if err != nil {
		return nil, err
	}
	c, err := chart.LoadArchive(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return c, matches(entry.Version, c)
}

// fromURL fetches the archive that the name of a source points to. It isn't cached.
func (f Fetcher) fromURL(ctx context.Context, s Source) (*chart.Chart, error) {
	w, address, err := f.openURL(s, s.Name)
	if err != nil {
		return nil, err
	}
	data, err := w.getArchive(ctx, address)
	if err != nil {
		return nil, err
	}
	c, err := chart.LoadArchive(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return c, matches(s.Version, c)
}

// repository returns the connection to the repository of a source.
func (f Fetcher) repository(s Source) (*web, error) {
	return f.Repositories.share(s, func() (*web, error) {
		base, err := url.Parse(s.Repository)
		if err != nil || base.Host == "" {
			return nil, errors.New("the repository isn't a valid URL") // err may contain a password
		}
		return f.newWeb(s, base)
	})
}

// find selects the version of the chart from the index.
func (w *web) find(ctx context.Context, s Source) (indexEntry, error) {
	entries, err := w.entries(ctx, s.Name)
	if err != nil {
		return indexEntry{}, err
	}
	version, err := chooseVersion(s.Version, listVersions(entries))
	if err != nil {
		return indexEntry{}, err
	}
	for _, e := range entries {
		if e.Version == version {
			if len(e.URLs) == 0 {
				break
			}
			return e, nil
		}
	}
	return indexEntry{}, fmt.Errorf("index.yaml has no URL for version %s", version)
}

// fetchArchive fetches the archive of an index entry and verifies its digest.
func (w *web) fetchArchive(ctx context.Context, e indexEntry) ([]byte, error) {
	digest := strings.TrimPrefix(e.Digest, "sha256:")
	kept := ""
	if len(digest) == sha256.Size*2 && filepath.IsLocal(digest) {
		kept = w.cachePath("sha256-" + digest + ".tgz")
		data, err := os.ReadFile(kept)
		if err == nil && computeSum(data) == digest {
			return data, nil
		}
	}
	if w.offline {
		return nil, fmt.Errorf("version %s: offline, and not in the cache", e.Version)
	}
	address, err := w.base.Parse(e.URLs[0])
	if err != nil {
		return nil, fmt.Errorf("index.yaml has an invalid URL for version %s", e.Version)
	}
	if !isWebURL(e.URLs[0]) && w.isOwnServer(address) { // as in Helm, a signature also counts for relative URLs
		address.RawQuery = cmp.Or(w.base.RawQuery, address.RawQuery)
	}
	data, err := w.getArchive(ctx, address)
	if err != nil {
		return nil, fmt.Errorf("get version %s: %w", e.Version, err)
	}
	if digest != "" && computeSum(data) != digest {
		return nil, fmt.Errorf("version %s: wanted the digest %s that index.yaml names, found %s\n"+
			"if you trust the archive, use its address as the chart, without the repository: %s",
			e.Version, digest, computeSum(data), describeURL(address))
	}
	if kept == "" {
		return data, nil
	}
	return data, w.writeCache(kept, data)
}

func computeSum(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
