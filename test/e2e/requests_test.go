package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// fetchRequests returns the requests of a user agent as JSON texts, or only its write requests. It
// asks the control endpoint directly, since the scripts would start `controlplane requests` 1,500
// times.
func (s site) fetchRequests(agent string, writes bool) ([]string, error) {
	var state struct {
		Ports struct{ Control int }
		Token string
	}
	text, err := os.ReadFile(filepath.Join(s.controlplane, "state.json"))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &state); err != nil {
		return nil, err
	}
	query := url.Values{"userAgent": {agent}, "writes": {strconv.FormatBool(writes)}}
	request, err := http.NewRequest(http.MethodGet, fmt.Sprintf("http://127.0.0.1:%d/requests?%s", state.Ports.Control, query.Encode()), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+state.Token)
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var found struct{ Requests []json.RawMessage }
	if err := json.NewDecoder(response.Body).Decode(&found); err != nil {
		return nil, fmt.Errorf("read the requests (%s): %w", response.Status, err)
	}
	lines := make([]string, len(found.Requests))
	for i, r := range found.Requests {
		lines[i] = string(r)
	}
	return lines, nil
}
