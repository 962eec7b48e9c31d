package e2e

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
)

// cmdSkewedClock writes a kubeconfig for a proxy in front of the control plane. To its clients, the
// clock of the server looks wrong by the duration: a positive one means that the client's clock is
// ahead. The proxy changes all times in requests and answers, including the Date header.
func cmdSkewedClock(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: skewed-clock FILE DURATION")
	}
	ahead, err := time.ParseDuration(args[1])
	ts.Check(err)
	proxy := newProxy(ts)
	forward := proxy.Rewrite
	proxy.Rewrite = func(r *httputil.ProxyRequest) {
		forward(r)
		r.Out.Header.Set("Accept-Encoding", "identity")
		body, err := io.ReadAll(r.In.Body)
		if err != nil {
			body = nil // the server will refuse the invalid body
		}
		body = shiftTimes(body, ahead)
		r.Out.Body, r.Out.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	}
	proxy.ModifyResponse = func(r *http.Response) error {
		if date, err := http.ParseTime(r.Header.Get("Date")); err == nil {
			r.Header.Set("Date", date.Add(-ahead).UTC().Format(http.TimeFormat))
		}
		r.Header.Del("Content-Length")
		r.ContentLength = -1
		r.Body = &shiftedBody{lines: bufio.NewReader(r.Body), inner: r.Body, by: -ahead}
		return nil
	}
	serveProxy(ts, args[0], proxy)
}

// timestamps matches the times of Kubernetes, which are in UTC and may have fractions.
var timestamps = regexp.MustCompile(`\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z`)

// shiftTimes changes all times in a text and keeps their format.
func shiftTimes(text []byte, by time.Duration) []byte {
	return timestamps.ReplaceAllFunc(text, func(found []byte) []byte {
		at, err := time.Parse(time.RFC3339Nano, string(found))
		if err != nil {
			return found
		}
		layout := "2006-01-02T15:04:05"
		if _, fraction, ok := strings.Cut(strings.TrimSuffix(string(found), "Z"), "."); ok {
			layout += "." + strings.Repeat("0", len(fraction))
		}
		return []byte(at.Add(by).UTC().Format(layout + "Z"))
	})
}

// shiftedBody changes the times in an answer line by line, so that the events of a watch are passed
// on immediately.
type shiftedBody struct {
	lines *bufio.Reader
	inner io.Closer
	by    time.Duration
	ready []byte
}

// Read returns the rest of a line, or the next line.
func (b *shiftedBody) Read(p []byte) (int, error) {
	if len(b.ready) == 0 {
		line, err := b.lines.ReadBytes('\n')
		if len(line) == 0 {
			return 0, err
		}
		b.ready = shiftTimes(line, b.by)
	}
	n := copy(p, b.ready)
	b.ready = b.ready[n:]
	return n, nil
}

// Close closes the answer.
func (b *shiftedBody) Close() error { return b.inner.Close() }

func TestShiftTimes(t *testing.T) {
	for text, want := range map[string]string{
		`{"time":"2026-11-30T00:30:00Z"}`:                 `{"time":"2026-11-29T23:30:00Z"}`,
		"renewTime: \"2026-11-30T00:30:00.000001Z\"":      "renewTime: \"2026-11-29T23:30:00.000001Z\"",
		`a 2026-11-30T01:00:00.50Z 2001-01-01T00:00:00Z.`: `a 2026-11-30T00:00:00.50Z 2000-12-31T23:00:00Z.`,
		`no time 2026-11-30 2026-13-45T00:00:00Z`:         `no time 2026-11-30 2026-13-45T00:00:00Z`,
	} {
		assert.Equal(t, want, string(shiftTimes([]byte(text), -time.Hour)))
		body := &shiftedBody{lines: bufio.NewReader(strings.NewReader(text + "\n" + text)), inner: io.NopCloser(nil), by: -time.Hour}
		all, err := io.ReadAll(body)
		assert.NoError(t, err)
		assert.Equal(t, fmt.Sprintf("%s\n%s", want, want), string(all))
	}
}
