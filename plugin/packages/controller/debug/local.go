package debug

import (
	"bytes"
	"context"
	"net/http"
	"net/url"
)

// Local is the Transport to a Handler in the same process. It needs no socket.
type Local struct{ Handler http.Handler }

// Get implements Transport.
func (l Local) Get(ctx context.Context, path string, query url.Values) (int, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, path+"?"+query.Encode(), http.NoBody)
	if err != nil {
		return 0, nil, err
	}
	response := &localResponse{status: http.StatusOK}
	l.Handler.ServeHTTP(response, request)
	return response.status, response.Bytes(), nil
}

type localResponse struct {
	bytes.Buffer
	status int
}

func (*localResponse) Header() http.Header { return http.Header{} }

func (r *localResponse) WriteHeader(status int) { r.status = status }
