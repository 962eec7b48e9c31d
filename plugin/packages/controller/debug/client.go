package debug

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Transport sends a query to a controller and returns the HTTP status and body. Socket is
// one implementation. Another one connects to the controller's Pod in a cluster.
type Transport interface {
	Get(ctx context.Context, path string, query url.Values) (status int, body []byte, err error)
}

// MaxAnswerBytes limits the size of an answer, in bytes.
const MaxAnswerBytes = 256 << 20

// Socket connects to a controller on this machine.
type Socket struct{ Path string }

// Get sends a query. The error says whether there is no controller, whether it has ended,
// or whether it belongs to another user.
func (s Socket) Get(ctx context.Context, path string, query url.Values) (int, []byte, error) {
	if _, err := os.Lstat(s.Path); err != nil {
		return 0, nil, s.explain(err)
	}
	if err := isPrivate(filepath.Dir(s.Path)); err != nil {
		return 0, nil, err
	}
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return s.dial(ctx)
	}}
	defer transport.CloseIdleConnections()
	where := url.URL{Scheme: "http", Host: "controller", RawQuery: query.Encode()}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, where.String(), http.NoBody)
	if err != nil {
		return 0, nil, err
	}
	r.URL.Path = unescapePath(path)
	r.URL.RawPath = path
	resp, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return 0, nil, s.explain(errors.Unwrap(err)) // without the URL, which may have secret settings
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, MaxAnswerBytes+1))
	if err == nil && len(body) > MaxAnswerBytes {
		err = fmt.Errorf("the controller's response is larger than %d bytes", MaxAnswerBytes)
	}
	return resp.StatusCode, body, err
}

// Answers checks whether a controller is running. It returns nil, a *NoControllerError, or
// another error if that can't be determined.
func (s Socket) Answers(ctx context.Context) error {
	if _, err := os.Lstat(s.Path); err != nil {
		return s.explain(err)
	}
	if err := isPrivate(filepath.Dir(s.Path)); err != nil {
		return err
	}
	conn, err := s.dial(ctx)
	if err != nil {
		return s.explain(err)
	}
	return conn.Close()
}

func (s Socket) dial(ctx context.Context) (net.Conn, error) {
	return (&net.Dialer{Timeout: answerTime}).DialContext(ctx, "unix", s.Path)
}

func unescapePath(path string) string {
	plain, err := url.PathUnescape(path)
	if err != nil {
		return path
	}
	return plain
}

// explain translates a connection error.
func (s Socket) explain(err error) error {
	var why string
	switch {
	case errors.Is(err, fs.ErrNotExist):
		why = "no controller for this cluster is running on this machine"
	case errors.Is(err, syscall.ECONNREFUSED):
		why = "the controller for this cluster exited and left a stale socket"
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("debug socket %s: permission denied: only the user who runs the controller can connect", s.Path)
	case len(s.Path) > maxSocketPathBytes:
		return fmt.Errorf("debug socket %s: the path is too long for a socket (at most %d bytes)",
			s.Path, maxSocketPathBytes)
	default:
		return fmt.Errorf("debug socket %s: %w", s.Path, err)
	}
	return &NoControllerError{Path: s.Path, Why: why}
}

// NoControllerError means that no controller answers on the socket.
type NoControllerError struct{ Path, Why string }

// Error says how to start a controller.
func (e *NoControllerError) Error() string {
	return fmt.Sprintf("%s (%s): start one with \"packages controller\"", e.Why, e.Path)
}

// NotHeldError means that the controller has no such application.
type NotHeldError struct{ Text string }

// Error returns the answer of the controller, which suggests similar names.
func (e *NotHeldError) Error() string { return e.Text }

// Client queries a controller. It masks the answers again with Guard, as far as the answer
// shows what is secret.
type Client struct {
	Transport Transport
	// Masker masks the answers. If it shows secrets, the client asks the controller for them.
	Masker mask.Masker
}

// Instances returns all applications.
func (c Client) Instances(ctx context.Context) (*report.Instances, error) {
	all, err := ask[report.Instances](ctx, c, "packages/dump", "")
	if err != nil {
		return nil, err
	}
	for name, one := range all.Apps {
		all.Apps[name] = c.guard().Instance(one)
	}
	return all, nil
}

// Instance returns one application.
func (c Client) Instance(ctx context.Context, name string) (*report.Instance, error) {
	one, err := ask[report.Instance](ctx, c, "packages/dump", name)
	if err != nil {
		return nil, err
	}
	*one = c.guard().Instance(*one)
	return one, nil
}

// Snapshots returns the objects that the hooks of an application see.
func (c Client) Snapshots(ctx context.Context, name string) (*report.Snapshots, error) {
	all, err := ask[report.Snapshots](ctx, c, "packages/snapshots/"+url.PathEscape(name), "")
	if err != nil {
		return nil, err
	}
	*all = c.guard().Snapshots(*all)
	return all, nil
}

// Queues returns the queues of an application, or all queues if name is "".
func (c Client) Queues(ctx context.Context, name string) (*report.Queues, error) {
	return ask[report.Queues](ctx, c, "queues/dump", name)
}

// Scheduler returns the dependency graph.
func (c Client) Scheduler(ctx context.Context) (*report.Scheduler, error) {
	return ask[report.Scheduler](ctx, c, "scheduler/dump", "")
}

// Node returns one node of the graph.
func (c Client) Node(ctx context.Context, name string) (*report.Node, error) {
	return ask[report.Node](ctx, c, "scheduler/dump", name)
}

// Render returns the rendered objects of an application as YAML documents.
func (c Client) Render(ctx context.Context, name string) (string, error) {
	body, err := c.get(ctx, "packages/render/"+url.PathEscape(name), "")
	if err != nil {
		return "", err
	}
	return c.guard().Render(string(body))
}

func (c Client) guard() Guard { return Guard{Show: c.Masker.Show, Hide: Hide{Masker: c.Masker}} }

// Parameters of packages/diff.
const (
	versionParameter  = "version"
	settingsParameter = "settings"
	viewParameter     = "view"
)

// Diff returns what an apply would change in an application. With full, the report contains
// complete objects.
func (c Client) Diff(ctx context.Context, name string, w Wanted, full bool) (*planreport.Plan, error) {
	query := url.Values{}
	if w.Version != "" {
		query.Set(versionParameter, w.Version)
	}
	if w.Settings != nil {
		settings, err := object.EncodeJSON(w.Settings)
		if err != nil {
			return nil, fmt.Errorf("settings: %w", err)
		}
		query.Set(settingsParameter, string(settings))
	}
	if full {
		query.Set(viewParameter, "server")
	}
	r, err := decodeAnswer[planreport.Plan](c.send(ctx, "packages/diff/"+url.PathEscape(name), query))
	if err != nil {
		return nil, err
	}
	r.Restore()
	return r, nil
}

func ask[T any](ctx context.Context, c Client, path, name string) (*T, error) {
	return decodeAnswer[T](c.get(ctx, path, name))
}

// decodeAnswer decodes a JSON answer.
func decodeAnswer[T any](body []byte, err error) (*T, error) {
	if err != nil {
		return nil, err
	}
	answer := new(T)
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(answer); err != nil {
		return nil, fmt.Errorf("decode the controller's response: %w", err)
	}
	return answer, nil
}

func (c Client) get(ctx context.Context, path, name string) ([]byte, error) {
	query := url.Values{}
	if name != "" {
		query.Set("name", name)
	}
	return c.send(ctx, path, query)
}

// send sends a query and returns the body of a successful answer.
func (c Client) send(ctx context.Context, path string, query url.Values) ([]byte, error) {
	if c.Masker.Show {
		query.Set("secrets", "show")
	}
	status, body, err := c.Transport.Get(ctx, Prefix+path, query)
	if err != nil {
		return nil, err
	}
	text := strings.TrimSpace(string(body))
	switch {
	case isUnknownApplication(status, text):
		return nil, &NotHeldError{text}
	case status != http.StatusOK:
		return nil, errors.New(text)
	}
	return body, nil
}
