package debug

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Prefix starts all paths.
const Prefix = "/api/v1/"

// Handler answers queries about the state of a Provider.
func Handler(p Provider) http.Handler {
	s := server{p}
	mux := http.NewServeMux()
	for path, answer := range map[string]answerer{
		"packages/dump":             s.serveDump,
		"packages/render/{name}":    s.render,
		"packages/snapshots/{name}": s.serveSnapshots,
		"packages/diff/{name}":      s.serveDiff,
		"packages/logs/{name}":      s.serveLogs,
		"packages/runs/{name}":      s.serveRuns,
		"packages/global/dump":      s.serveGlobal,
		"converge":                  s.converge,
		"queues/dump":               s.serveQueues,
		"scheduler/dump":            s.serveScheduler,
		"requirements/dump":         s.serveRequirements,
	} {
		mux.Handle("GET "+Prefix+path, answer)
	}
	return mux
}

// question is one query.
type question struct {
	name string // "" means all
	show bool
	// more holds all query parameters, for those that only one path has.
	more url.Values
}

// answerer returns a value to encode, or YAML text.
type answerer func(ctx context.Context, q question) (any, error)

// yamlText is an answer that needs no encoding.
type yamlText string

// statusError is an error with its HTTP status.
type statusError struct {
	status int
	text   string
}

func (e *statusError) Error() string { return e.text }

// ServeHTTP reads the query and writes the answer or the error.
func (a answerer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	format := query.Get("output")
	if format != "" && format != "json" && format != "yaml" {
		http.Error(w, fmt.Sprintf("unknown output '%s', want json or yaml", format), http.StatusBadRequest)
		return
	}
	q := question{name: query.Get("name"), show: query.Get("secrets") == "show", more: query}
	part := r.PathValue("name")
	if part != "" {
		q.name = part
	}
	answer, err := a(r.Context(), q)
	if err != nil {
		fail(w, err)
		return
	}
	contentType, data, err := encode(answer, format)
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Content-Type", contentType)
	_, _ = w.Write(data) // the client may have disconnected
}

func fail(w http.ResponseWriter, err error) {
	status := http.StatusInternalServerError
	var known *statusError
	if errors.As(err, &known) {
		status = known.status
	}
	http.Error(w, err.Error(), status)
}

func encode(answer any, format string) (contentType string, data []byte, err error) {
	if text, ok := answer.(yamlText); ok {
		return "application/yaml", []byte(text), nil
	}
	data, err = json.Marshal(answer)
	if err != nil {
		return "", nil, fmt.Errorf("encode the answer: %w", err)
	}
	if format == "yaml" {
		data, err = yaml.JSONToYAML(data)
		return "application/yaml", data, err
	}
	return "application/json", append(data, '\n'), nil
}

type server struct{ Provider }

func (s server) notFound(name string) error {
	return &statusError{http.StatusNotFound, Unknown(name, s.Names())}
}

func (s server) serveDump(_ context.Context, q question) (any, error) {
	if q.name != "" {
		i, ok := s.Instance(q.name)
		if !ok {
			return nil, s.notFound(q.name)
		}
		return maskFor(s, q.name, q.show).maskInstance(i), nil
	}
	all := report.Instances{Apps: map[string]report.Instance{}}
	for _, name := range s.Names() {
		if i, ok := s.Instance(name); ok { // it may have been removed since
			all.Apps[name] = maskFor(s, name, q.show).maskInstance(i)
		}
	}
	return all, nil
}

// renderTime limits one render, because a template may loop.
const renderTime = time.Minute

func (s server) render(ctx context.Context, q question) (any, error) {
	if _, ok := s.Instance(q.name); !ok {
		return nil, s.notFound(q.name)
	}
	ctx, cancel := context.WithTimeout(ctx, renderTime)
	defer cancel()
	result, err := s.Render(ctx, q.name)
	m := maskFor(s, q.name, q.show) // the rendering may have found further secrets
	switch {
	case errors.Is(err, render.ErrNoChart):
		return nil, &statusError{http.StatusBadRequest, "package has no Helm chart"}
	case errors.Is(err, ErrNotLoaded):
		return nil, &statusError{http.StatusConflict, "the package of " + q.name + " is not loaded: check its task queue"}
	case err != nil:
		err = chart.ShowRenderedLines(err, q.show)
		return nil, &statusError{http.StatusInternalServerError, m.maskText("render failed: " + err.Error())}
	}
	text, err := render.Stream(m.maskObjects(result.All()))
	return yamlText(text), err
}

// diffTime limits one comparison. It may have to download a bundle, and it queries the API
// server for every object.
const diffTime = 3 * time.Minute

func (s server) serveDiff(ctx context.Context, q question) (any, error) {
	if _, ok := s.Instance(q.name); !ok {
		return nil, s.notFound(q.name)
	}
	wanted := Wanted{Version: q.more.Get(versionParameter)}
	text := q.more.Get(settingsParameter)
	if text != "" {
		settings, err := object.DecodeJSON([]byte(text))
		if err != nil {
			return nil, &statusError{http.StatusBadRequest, "settings: wanted a JSON object"}
		}
		wanted.Settings = settings
	}
	ctx, cancel := context.WithTimeout(ctx, diffTime)
	defer cancel()
	c, err := s.Diff(ctx, q.name, wanted)
	m := maskFor(s, q.name, q.show).withSecrets(mask.AsSecret(c.SecretSettings))
	m = m.withNamedSecrets(q.name, wanted.Settings, c.Plan)
	switch {
	case errors.Is(err, render.ErrNoChart):
		return nil, &statusError{http.StatusBadRequest, "package has no Helm chart"}
	case errors.Is(err, ErrNotLoaded):
		return nil, &statusError{http.StatusConflict, "the package of " + q.name + " is not loaded: check its task queue"}
	case err != nil:
		return nil, &statusError{http.StatusInternalServerError, m.maskText(err.Error())}
	}
	return m.report(c.Plan, q.more.Get(viewParameter) == "server")
}

// maxExclusionTime limits the search for the objects that empty snapshots exclude.
const maxExclusionTime = 5 * time.Second

func (s server) serveSnapshots(ctx context.Context, q question) (any, error) {
	if _, ok := s.Instance(q.name); !ok {
		return nil, &statusError{http.StatusNotFound, "package not found: " + Unknown(q.name, s.Names())}
	}
	all := s.Snapshots(q.name)
	if all == nil {
		return nil, &statusError{http.StatusConflict, "the package of " + q.name + " is not loaded: check its task queue"}
	}
	ctx, cancel := context.WithTimeout(ctx, maxExclusionTime)
	defer cancel()
	for id, bindings := range all {
		for name, state := range bindings {
			if len(state.Snapshot) == 0 && state.Error == "" {
				state.Excluded = s.FindExcluded(ctx, q.name, id, name)
				bindings[name] = state
			}
		}
	}
	return maskFor(s, q.name, q.show).maskSnapshots(all), nil
}

func (s server) serveQueues(_ context.Context, q question) (any, error) {
	all := s.Queues(q.name)
	_, ok := s.Instance(q.name)
	if q.name != "" && len(all.Queues) == 0 && !ok {
		return nil, s.notFound(q.name)
	}
	for name, one := range all.Queues {
		instance, _, _ := strings.Cut(name, "/")
		all.Queues[name] = maskFor(s, instance, q.show).maskQueue(one)
	}
	return all, nil
}

func (s server) serveScheduler(_ context.Context, q question) (any, error) {
	all := s.Scheduler()
	if q.name == "" {
		return all, nil
	}
	if node, ok := all.Nodes[q.name]; ok {
		return node, nil
	}
	if _, ok := s.Instance(q.name); ok {
		return nil, &statusError{http.StatusConflict, q.name + " is not scheduled: it is being removed, or its package is not loaded yet. Check its task queue"}
	}
	return nil, s.notFound(q.name)
}

func (s server) serveRequirements(context.Context, question) (any, error) {
	unmet := map[string]schedule.Decision{}
	for name, node := range s.Scheduler().Nodes {
		if node.Decision.Kind == schedule.Forbid {
			unmet[name] = node.Decision
		}
	}
	return map[string]any{"requirements": unmet}, nil
}
