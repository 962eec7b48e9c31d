package chartsource

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/registry"
)

// These are the size limits for files of a repository, in bytes. The index of the
// largest public repository has about 20 MB.
const (
	maxIndex   = 128 << 20
	maxArchive = 64 << 20
)

// maxRedirects is the limit on redirects for one request.
const maxRedirects = 10

// web is a chart repository that is reached over HTTP.
type web struct {
	base               *url.URL
	client             *http.Client
	username, password string
	userAgent          string
	dir                string // the cache directory; may be empty
	offline            bool
}

func (f Fetcher) web(s Source, base *url.URL) (*web, error) {
	o := f.options(s, base.Host)
	transport, err := registry.NewTransport(o)
	if err != nil {
		return nil, err
	}
	w := &web{
		// index.yaml is below the address of the repository, so the address needs a
		// trailing slash.
		base:     base.JoinPath("/"),
		username: s.Username, password: s.Password, userAgent: o.UserAgent, offline: o.Offline,
	}
	if o.CacheDir != "" {
		w.dir = filepath.Join(o.CacheDir, "charts")
	}
	w.client = &http.Client{Transport: transport, CheckRedirect: w.redirect}
	return w, nil
}

// redirect removes the credentials from a request to another host or scheme.
func (w *web) redirect(r *http.Request, via []*http.Request) error {
	if len(via) >= maxRedirects {
		return fmt.Errorf("more than %d redirects", maxRedirects)
	}
	if !w.isOwnServer(r.URL) {
		r.Header.Del("Authorization")
	}
	return nil
}

// isOwnServer reports whether u is on the repository's own server.
func (w *web) isOwnServer(u *url.URL) bool { return u.Scheme == w.base.Scheme && u.Host == w.base.Host }

// get fetches a file of at most limit bytes. Errors show the address without its query,
// because the query may contain a signature.
func (w *web) get(ctx context.Context, u *url.URL, limit int64) ([]byte, error) {
	shown := u.Scheme + "://" + u.Host + u.Path
	if u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("%s: wanted http or https", shown)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, fmt.Errorf("%s isn't a valid URL", shown)
	}
	if w.userAgent != "" {
		request.Header.Set("User-Agent", w.userAgent)
	}
	if w.isOwnServer(u) && (w.username != "" || w.password != "") {
		request.SetBasicAuth(w.username, w.password)
	}
	response, err := w.client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", shown, cause(err))
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: the server returned %s", shown, response.Status)
	}
	data, err := io.ReadAll(io.LimitReader(response.Body, limit+1))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", shown, err)
	}
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("%s: more than %d bytes", shown, limit)
	}
	return data, nil
}

// cause unwraps a *url.Error, whose text contains the address with its query.
func cause(err error) error {
	var of *url.Error
	if errors.As(err, &of) {
		return of.Err
	}
	return err
}

func (w *web) kept(name string) string {
	if w.dir == "" {
		return ""
	}
	return filepath.Join(w.dir, name)
}

// keep writes a file of the cache atomically.
func (w *web) keep(path string, data []byte) error {
	if path == "" {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("write to the cache: %w", err)
	}
	temp, err := os.CreateTemp(filepath.Dir(path), ".tmp-")
	if err != nil {
		return fmt.Errorf("write to the cache: %w", err)
	}
	_, err = temp.Write(data)
	err = errors.Join(err, temp.Close())
	if err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		return fmt.Errorf("write to the cache: %w", errors.Join(err, os.Remove(temp.Name())))
	}
	return nil
}

// Download fetches one file with the limits of a chart archive. It isn't cached.
func (f Fetcher) Download(ctx context.Context, address string) ([]byte, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, errors.New("the URL is invalid") // err may contain a password
	}
	if f.Registry.Offline {
		return nil, errors.New("a URL can't be read with --offline")
	}
	w, err := f.web(Source{}, u)
	if err != nil {
		return nil, err
	}
	return w.get(ctx, u, maxArchive)
}
