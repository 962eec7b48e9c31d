package registry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"
)

// logins sends requests with the logins of their host, one after the other until the registry
// accepts one. A login is identified by its position in the order of the sources.
type logins struct {
	client    *http.Client
	userAgent string
	// find returns a login of a host, or the empty credential if the host has fewer.
	find func(ctx context.Context, host string, position int) (auth.Credential, error)

	mu sync.Mutex
	// clients has a client for each position, so that logins don't share tokens.
	clients map[int]*auth.Client
	// accepted has the position that each host has accepted last. Registries may lock an
	// account whose expired password is sent with every request.
	accepted map[string]int
}

// Do implements remote.Client.
func (l *logins) Do(r *http.Request) (*http.Response, error) {
	l.mu.Lock()
	first := l.accepted[r.Host]
	l.mu.Unlock()
	response, err := l.send(r, first)
	canRepeat := r.Body == nil || r.Body == http.NoBody || r.GetBody != nil
	for position := 0; canRepeat && isRefused(response, err); position++ {
		if position == first {
			continue
		}
		next, findErr := l.find(r.Context(), r.Host, position)
		if findErr == nil && next == auth.EmptyCredential {
			break
		}
		if response != nil {
			_ = response.Body.Close() // it was only read
		}
		if findErr != nil {
			return nil, fmt.Errorf("%w, and the next login can't be read: %w", ErrDenied, findErr)
		}
		response, err = l.resend(r, position)
	}
	return response, err
}

func (l *logins) resend(r *http.Request, position int) (_ *http.Response, err error) {
	r = r.Clone(r.Context())
	if r.GetBody != nil {
		r.Body, err = r.GetBody()
		if err != nil {
			return nil, err
		}
	}
	response, err := l.send(r, position)
	if err == nil && !isRefused(response, nil) {
		l.mu.Lock()
		l.accepted[r.Host] = position
		l.mu.Unlock()
	}
	return response, err
}

func (l *logins) send(r *http.Request, position int) (*http.Response, error) {
	l.mu.Lock()
	if l.clients[position] == nil {
		l.clients[position] = &auth.Client{
			Client: l.client,
			Header: http.Header{"User-Agent": {l.userAgent}},
			Cache:  auth.NewCache(),
			Credential: func(ctx context.Context, host string) (auth.Credential, error) {
				return l.find(ctx, host, position)
			},
		}
	}
	client := l.clients[position]
	l.mu.Unlock()
	return client.Do(r)
}

// isRefused reports whether a registry or its token service has refused a login. Some answer an expired
// login with 403, and OAuth answers an expired refresh token with 400.
func isRefused(response *http.Response, err error) bool {
	if token, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return errors.Is(kindOfStatus(token.StatusCode), ErrDenied) || token.StatusCode == http.StatusBadRequest
	}
	return err == nil && errors.Is(kindOfStatus(response.StatusCode), ErrDenied)
}
