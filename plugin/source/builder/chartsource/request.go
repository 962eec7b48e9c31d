package chartsource

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// maxRedirects is the limit on redirects for one request.
const maxRedirects = 10

// gzipMagic begins all data that gzip has compressed.
const gzipMagic = "\x1f\x8b"

// login is a user of a repository.
type login struct {
	username, password string
	// everywhere also sends the login to other hosts that the index names.
	everywhere bool
}

// getText fetches a file of at most limit bytes, which the server may compress.
func (w *web) getText(ctx context.Context, u *url.URL, limit int64) ([]byte, error) {
	data, isEncoded, err := w.get(ctx, u, "gzip", limit)
	if err != nil {
		return data, err
	}
	if !isEncoded {
		return data, nil
	}
	data, err = decompress(data, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", describeURL(u), err)
	}
	return data, nil
}

// getArchive fetches a .tgz file. Most servers that declare a content encoding for it mean the
// compression of the file itself. Only a second layer of compression is removed.
func (w *web) getArchive(ctx context.Context, u *url.URL) ([]byte, error) {
	data, isEncoded, err := w.get(ctx, u, "identity", maxArchive)
	if isEncoded {
		inner, err := decompress(data, maxArchive)
		if err == nil && bytes.HasPrefix(inner, []byte(gzipMagic)) {
			return inner, nil
		}
	}
	return data, err
}

// get returns the body of a response as it was sent, and whether it has the content encoding gzip.
func (w *web) get(
	ctx context.Context, u *url.URL, encoding string, limit int64,
) (data []byte, isEncoded bool, err error) {
	defer func() {
		if withURL, ok := errors.AsType[*url.Error](err); ok { // its text has the query
			err = withURL.Err
		}
		if err != nil {
			err = fmt.Errorf("%s: %w", describeURL(u), err)
		}
	}()
	if u.Scheme != "http" && u.Scheme != "https" {
		return nil, false, errors.New("wanted http or https")
	}
	response, err := w.sendWithLogins(ctx, u, encoding)
	if err != nil {
		return nil, false, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, false, fmt.Errorf("the server returned %s%s", response.Status, w.adviseOn(response.StatusCode, u))
	}
	data, err = readAtMost(response.Body, limit)
	return data, strings.EqualFold(response.Header.Get("Content-Encoding"), "gzip") &&
		bytes.HasPrefix(data, []byte(gzipMagic)), err
}

// sendWithLogins tries the logins for an address in their order, until the answer isn't 401.
func (w *web) sendWithLogins(ctx context.Context, u *url.URL, encoding string) (*http.Response, error) {
	logins := w.loginsFor(u)
	if len(logins) == 0 {
		return w.send(ctx, u, encoding, login{})
	}
	for ; ; logins = logins[1:] {
		response, err := w.send(ctx, u, encoding, logins[0])
		if err != nil {
			return response, err
		}
		if response.StatusCode != http.StatusUnauthorized || len(logins) == 1 {
			return response, nil
		}
		_ = response.Body.Close() // it was only read
	}
}

func (w *web) send(ctx context.Context, u *url.URL, encoding string, as login) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, errors.New("the URL is invalid")
	}
	request.Header.Set("Accept-Encoding", encoding) // also keeps the transport from decompressing
	if w.userAgent != "" {
		request.Header.Set("User-Agent", w.userAgent)
	}
	if as != (login{}) {
		request.SetBasicAuth(as.username, as.password)
	}
	client := http.Client{Transport: w.transport, CheckRedirect: func(r *http.Request, via []*http.Request) error {
		if len(via) >= maxRedirects {
			return fmt.Errorf("more than %d redirects", maxRedirects)
		}
		r.Header.Del("Referer") // it has the query
		if !as.everywhere && !w.isOwnServer(r.URL) && !w.isUpgradeToHTTPS(r.URL) {
			r.Header.Del("Authorization")
		}
		return nil
	}}
	return client.Do(request)
}

// loginsFor returns the logins that may be sent to an address.
func (w *web) loginsFor(u *url.URL) []login {
	var all []login
	for _, l := range w.logins {
		if l.everywhere || w.isOwnServer(u) {
			all = append(all, l)
		}
	}
	return all
}

// adviseOn returns the end of the error for a status.
func (w *web) adviseOn(status int, u *url.URL) string {
	if status == http.StatusUnauthorized && len(w.logins) > 0 && len(w.loginsFor(u)) == 0 {
		return `. To send the login of the repository to this host, set helm.passCredentials, or use "helm repo add --pass-credentials"`
	}
	return ""
}

// isOwnServer reports whether u is on the repository's own server.
func (w *web) isOwnServer(u *url.URL) bool { return u.Scheme == w.base.Scheme && u.Host == w.base.Host }

// isUpgradeToHTTPS reports whether u is an https address on the host of an http repository. Its port may differ.
func (w *web) isUpgradeToHTTPS(u *url.URL) bool {
	return w.base.Scheme == "http" && u.Scheme == "https" && strings.EqualFold(u.Hostname(), w.base.Hostname())
}

// describeURL returns an address without its login and its query, which may be a signature.
func describeURL(u *url.URL) string { return u.Scheme + "://" + u.Host + u.Path }

func decompress(data []byte, limit int64) ([]byte, error) {
	in, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return readAtMost(in, limit)
}

func readAtMost(in io.Reader, limit int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err == nil && int64(len(data)) > limit {
		err = fmt.Errorf("more than %d bytes", limit)
	}
	return data, err
}
