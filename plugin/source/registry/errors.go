package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"oras.land/oras-go/v2/errdef"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"
)

// These are the kinds of errors, for errors.Is.
var (
	// ErrNotFound reports that the registry or layout doesn't have the artifact.
	ErrNotFound = errors.New("not found")
	// ErrDenied reports credentials that are missing, wrong or insufficient.
	ErrDenied = errors.New("access denied")
	// ErrOffline reports content that is missing from the cache of an offline client.
	ErrOffline = errors.New("not in the cache")
	// ErrTooLarge reports that a limit is exceeded. See Limits.
	ErrTooLarge = errors.New("too large")
	// ErrCorrupt reports content with the wrong digest or size.
	ErrCorrupt = errors.New("corrupt")
	// ErrExists reports that the tag already exists with different content.
	ErrExists = errors.New("exists already")
)

// Error is the error type of all functions of Client.
type Error struct {
	// Doing is the operation: "pull", "push", "list tags of".
	Doing string
	// Reference is the reference that the caller passed.
	Reference Reference
	// Text describes the fault without secrets.
	Text string
	// kindErr is one of the kinds above, the error of a context, or nil.
	kindErr error
}

// Error returns a text such as "pull ghcr.io/org/app:v1: …".
func (e *Error) Error() string {
	return fmt.Sprintf("%s %s: %s", e.Doing, e.Reference, e.Text)
}

// Unwrap returns the kind. It hides the original error, whose text may contain secrets.
func (e *Error) Unwrap() error { return e.kindErr }

// fail converts an error of the library or the network to an *Error.
func (c *Client) fail(ctx context.Context, doing string, ref Reference, err error) error {
	if err == nil {
		return nil
	}
	var ours *Error
	if errors.As(err, &ours) {
		return ours
	}
	if causeErr := context.Cause(ctx); causeErr != nil {
		return &Error{Doing: doing, Reference: ref, Text: causeErr.Error(), kindErr: causeErr}
	}
	kindErr := classifyError(err)
	return &Error{Doing: doing, Reference: ref, Text: c.scrub(err.Error()) + c.hint(err, kindErr), kindErr: kindErr}
}

// classifyError returns the kind of an error, or nil.
func classifyError(err error) error {
	for _, kindErr := range []error{
		ErrNotFound, ErrDenied, ErrOffline, ErrTooLarge, ErrCorrupt, ErrExists, context.Canceled, context.DeadlineExceeded,
	} {
		if errors.Is(err, kindErr) {
			return kindErr
		}
	}
	var response *errcode.ErrorResponse
	if errors.As(err, &response) {
		return kindOfStatus(response.StatusCode)
	}
	switch {
	case errors.Is(err, errdef.ErrNotFound):
		return ErrNotFound
	case errors.Is(err, auth.ErrBasicCredentialNotFound):
		return ErrDenied
	case errors.Is(err, errdef.ErrSizeExceedsLimit), errors.Is(err, errdef.ErrTooManyPages):
		return ErrTooLarge
	case isMismatch(err):
		return ErrCorrupt
	}
	return nil
}

// isRefusedHead reports whether a registry has refused a HEAD request. That answer has no body, so only a request
// with another method gets the reason.
func isRefusedHead(err error) bool {
	response, ok := errors.AsType[*errcode.ErrorResponse](err)
	return ok && response.Method == http.MethodHead && response.StatusCode < http.StatusInternalServerError
}

func kindOfStatus(code int) error {
	switch code {
	case http.StatusNotFound:
		return ErrNotFound
	case http.StatusUnauthorized, http.StatusForbidden:
		return ErrDenied
	}
	return nil
}

// hint returns advice for errors that don't explain what to do.
func (c *Client) hint(err error, kindErr error) string {
	text := err.Error()
	switch {
	case strings.Contains(text, "server gave HTTP response to HTTPS client"):
		return "; for a registry without TLS, set " + cmp.Or(c.options.PlainHTTPSetting, "plainHTTP: true")
	case strings.Contains(text, "certificate signed by unknown authority"):
		return "; set a CA file with the authority's certificate"
	case errors.Is(kindErr, ErrDenied) && !c.hasCredentials():
		return "; no credentials were given"
	}
	return ""
}

func (c *Client) hasCredentials() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.authenticated
}
