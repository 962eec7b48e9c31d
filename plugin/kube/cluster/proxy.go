package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

const (
	maxPageBytes  = 64 << 10
	maxTitleRunes = 100
	// unknownGroupText is the API server's answer for a group that it doesn't serve.
	unknownGroupText = "404 page not found"
)

// proxyError reports an answer that a proxy gave in place of the API server.
type proxyError struct {
	code   int
	header http.Header
	// detail is the title of the page, or the host of a redirect.
	detail string
}

// Error names the answer and the next step.
func (e *proxyError) Error() string {
	text := fmt.Sprintf("a proxy in front of the API server answered %d %s", e.code, http.StatusText(e.code))
	if e.detail != "" {
		text += " (" + e.detail + ")"
	}
	switch {
	case e.code < http.StatusBadRequest:
		return text + ". It may need a login: log in again, or check the server address in the kubeconfig"
	case e.code == http.StatusNotFound:
		return text + ". Check the server address in the kubeconfig, and the paths that the proxy forwards"
	case e.code == http.StatusRequestEntityTooLarge:
		return text + ". Raise the proxy's limit for the size of requests"
	}
	return text
}

// Unwrap returns the status, so that a proxy's 502 is repeated and its 403 counts as forbidden. It
// returns nil for a 404, which says nothing about an object or a kind.
func (e *proxyError) Unwrap() error {
	if e.code < http.StatusBadRequest || e.code == http.StatusNotFound {
		return nil
	}
	wait, _ := strconv.Atoi(e.header.Get("Retry-After")) // a date counts as no delay
	return apierrors.NewGenericServerResponse(e.code, "", schema.GroupResource{}, "", "", wait, true)
}

// proxyCheck turns the pages and redirects of a proxy into errors. Clients would otherwise read them
// as answers of the API server, and follow a redirect with the user's credentials.
type proxyCheck struct{ next http.RoundTripper }

var _ utilnet.RoundTripperWrapper = proxyCheck{}

// RoundTrip implements http.RoundTripper.
func (p proxyCheck) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := p.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	if detail, found := findProxyAnswer(req, resp); found {
		drop(resp.Body)
		return nil, &proxyError{code: resp.StatusCode, header: resp.Header, detail: detail}
	}
	return resp, nil
}

// WrappedRoundTripper returns the transport below.
func (p proxyCheck) WrappedRoundTripper() http.RoundTripper { return p.next }

// CancelRequest does nothing, since contexts cancel requests.
func (proxyCheck) CancelRequest(*http.Request) {}

// findProxyAnswer reports whether a response isn't from the API server, and describes it.
func findProxyAnswer(req *http.Request, resp *http.Response) (detail string, found bool) {
	to, err := resp.Location()
	if err == nil && resp.StatusCode/100 == 3 {
		// The rest of the address may have a token.
		return "a redirect to " + to.Host, to.Scheme != req.URL.Scheme || to.Host != req.URL.Host
	}
	// The API server sets Audit-Id. A credential plugin must see a 401 to renew its token.
	if resp.Header.Get("Audit-Id") != "" || resp.StatusCode == http.StatusUnauthorized {
		return "", false
	}
	media, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type")) // an invalid type isn't HTML
	isPage := media == "text/html"
	if !isPage && resp.StatusCode != http.StatusNotFound {
		return "", false
	}
	body := peek(resp)
	if !isPage && isServerNotFound(req.URL.Path, body) {
		return "", false
	}
	if req.Body != nil && req.Body != http.NoBody {
		return "", true // the page may quote the request, which may have a secret
	}
	return pageTitle(body), true
}

// peek returns the start of a response's body, and leaves the body unread.
func peek(resp *http.Response) []byte {
	start, _ := io.ReadAll(io.LimitReader(resp.Body, maxPageBytes)) // the next read gets the error again
	resp.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), resp.Body), resp.Body}
	return start
}

// corePath matches the paths of the core group, behind any prefix. Every API server has this group.
var corePath = regexp.MustCompile(`/api(/v1(/.*)?)?$`)

// isServerNotFound reports whether the API server could have sent the body of a 404.
func isServerNotFound(path string, body []byte) bool {
	var status metav1.Status
	if (json.Unmarshal(body, &status) == nil && status.Kind == "Status") || isProtobuf(body) {
		return true
	}
	return string(bytes.TrimSpace(body)) == unknownGroupText && !corePath.MatchString(path)
}

var (
	titleElement = regexp.MustCompile(`(?is)<(?:title|h1)[^>]*>(.*?)</(?:title|h1)>`)
	markup       = regexp.MustCompile(`(?is)<(?:script|style).*?</(?:script|style)>|<[^>]*>`)
)

// pageTitle returns the quoted title of a page, or the start of its text.
func pageTitle(page []byte) string {
	title := titleElement.FindSubmatch(page)
	if title != nil {
		page = title[1]
	}
	text := strings.Join(strings.Fields(markup.ReplaceAllString(string(page), " ")), " ")
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%.*q", maxTitleRunes, text)
}
