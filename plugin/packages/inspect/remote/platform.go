package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// platformProgram is the command in the container of Deckhouse.
const platformProgram = "deckhouse-controller"

// Platform queries Deckhouse with its own commands.
type Platform struct {
	Runner    Runner
	Container Container
	// ReadLog reads a log with the current leader as its source.
	ReadLog func(ctx context.Context, log podlog.ControllerLog) ([]podlog.Record, time.Time, error)
	// Masker is that of the process.
	Masker   mask.Masker
	Commands shell.Builder
}

var _ debug.Transport = Platform{}

// answer is a converted answer of Deckhouse, with the status that the debug server of this
// project would return.
type answer struct {
	status int
	body   []byte
}

func newRefusal(status int, text string) answer { return answer{status, []byte(text)} }

// Get answers like the debug server of this project. It returns 404 for questions that
// Deckhouse has no command for.
func (p Platform) Get(ctx context.Context, path string, query url.Values) (int, []byte, error) {
	q, ok := parseQuestion(path, query)
	if !ok {
		return http.StatusNotFound, []byte("Deckhouse has no command for " + strings.TrimPrefix(path, debug.Prefix)), nil
	}
	a, err := p.get(ctx, q)
	var notRun *notRunError
	var unknown *shapeError
	switch {
	case errors.As(err, &unknown):
		return 0, nil, fmt.Errorf("%s: %w", p.Container, p.unknownFormatError(ctx, q, unknown))
	case errors.As(err, &notRun):
		return 0, nil, notRun.error
	case err != nil:
		return 0, nil, fmt.Errorf("%s: %w", p.Container, err)
	}
	return a.status, a.body, nil
}

// notRunError is an error of a Runner. Its text already names the container.
type notRunError struct{ error }

func (p Platform) get(ctx context.Context, q question) (answer, error) {
	if q.topic == logs {
		return p.logs(ctx, q)
	}
	out, err := p.run(ctx, q)
	if err != nil {
		return answer{}, err
	}
	if out.Code != 0 {
		return p.convertFailure(ctx, q, out)
	}
	var value any
	switch q.topic {
	case renders:
		return p.rendered(ctx, q, out.Stdout)
	case snapshots:
		value, err = p.snapshots(ctx, q, out.Stdout)
	case queues:
		value, err = p.queues(ctx, q, out.Stdout)
	case converge:
		value, err = p.convergence(ctx, q, out.Stdout)
	case global:
		value, err = p.parseGlobal(q, out.Stdout)
	case nodes:
		value, err = p.nodes(ctx, q, out.Stdout)
	default:
		value, err = p.dump(q, out.Stdout)
	}
	switch {
	case err != nil:
		return answer{}, err
	case value == nil:
		return p.answerNotFound(ctx, q)
	}
	body, err := json.Marshal(value)
	return answer{http.StatusOK, body}, err
}

// run runs the command for a question. It tries the newest form first, and uses the first one
// that the container knows.
func (p Platform) run(ctx context.Context, q question) (Output, error) {
	spellings := q.spellings()
	for _, words := range spellings {
		out, err := p.Runner.Run(ctx, p.Container, append([]string{platformProgram, "packages"}, words...), nil)
		if err != nil {
			return out, &notRunError{err}
		}
		if !isUnknown(out) {
			return out, nil
		}
	}
	return Output{}, fmt.Errorf("this version of Deckhouse has no command %q", command(spellings[0]))
}

// command returns the command line of a question.
func command(words []string) string {
	return strings.Join(append([]string{platformProgram, "packages"}, words...), " ")
}

// statusWords matches the status of an answer in the errors of Deckhouse's client.
var statusWords = regexp.MustCompile(`unexpected status (\d{3}): ?(.*)`)

// Messages of Deckhouse that don't mean a failure.
var (
	notHeldWords = regexp.MustCompile(`(?i)package not found|no package found`)
	noChartWords = regexp.MustCompile(`(?i)has no helm chart|is not a helm chart`)
)

// versionWords matches the output of Deckhouse's version command.
var versionWords = regexp.MustCompile(`^deckhouse (v?\d[\w.+-]*)`)

// unknownFormatError returns the error for an answer in an unknown format. Such an answer isn't shown,
// because its secrets aren't known.
func (p Platform) unknownFormatError(ctx context.Context, q question, unknown *shapeError) error {
	version := "this version of Deckhouse"
	out, err := p.Runner.Run(ctx, p.Container, []string{platformProgram, "version"}, nil)
	found := versionWords.FindSubmatch(out.Stdout)
	if err == nil && found != nil {
		version = "Deckhouse " + string(found[1])
	}
	exec := []string{"exec", "-n", p.Container.Namespace, p.Container.Pod, "-c", p.Container.Name, "--", platformProgram, "packages"}
	return fmt.Errorf("%s responded in a format that this version of kubectl tazuna doesn't support (%w), so the response is hidden. "+
		"Use a newer kubectl tazuna, or run Deckhouse's own command, which doesn't mask secrets: %s",
		version, unknown, p.Commands.Kubectl(append(exec, q.spellings()[0]...)...))
}

// convertFailure converts a failure of the command to an answer or an error.
func (p Platform) convertFailure(ctx context.Context, q question, out Output) (answer, error) {
	masker := p.Masker
	masker.Show = q.show
	held := &inventory{}
	var listErr error
	if !q.show {
		held, listErr = p.listAll(ctx)
		if listErr != nil {
			held = &inventory{}
		}
	}
	text := out.errorLine(masker, held.secrets...)
	switch {
	case notHeldWords.MatchString(text):
		return p.answerNotFound(ctx, q)
	case noChartWords.MatchString(text):
		return newRefusal(http.StatusBadRequest, "package has no Helm chart"), nil
	case listErr != nil:
		return answer{}, fmt.Errorf("the command failed with exit code %d; %s", out.Code, withheld)
	}
	found := statusWords.FindStringSubmatch(text)
	if found != nil {
		status, err := strconv.Atoi(found[1])
		if err == nil && status >= http.StatusBadRequest {
			return newRefusal(status, found[2]), nil
		}
	}
	return answer{}, fmt.Errorf("%s: %s", platformProgram, text)
}

// answerNotFound returns the answer for an application that doesn't exist, with similar names.
func (p Platform) answerNotFound(ctx context.Context, q question) (answer, error) {
	all, err := p.listAll(ctx)
	if err != nil {
		return answer{}, err
	}
	return newRefusal(http.StatusNotFound, debug.Unknown(q.name, all.names())), nil
}

// listAll returns all applications and modules in Deckhouse.
func (p Platform) listAll(ctx context.Context) (*inventory, error) {
	out, err := p.run(ctx, question{topic: dumps})
	if err != nil {
		return nil, err
	}
	if out.Code != 0 {
		return nil, fmt.Errorf("list the applications: exit code %d", out.Code) // the output may contain secrets
	}
	return parseHoldings(out.Stdout, p.Masker)
}

// dump returns all applications, or the one in the question. It returns nil if that doesn't
// exist.
func (p Platform) dump(q question, data []byte) (any, error) {
	held, err := parseHoldings(data, p.Masker)
	if err != nil {
		return nil, err
	}
	if q.name != "" {
		if _, ok := held.apps[q.name]; !ok {
			return nil, nil //nolint:nilnil // the application doesn't exist
		}
	}
	for name, one := range held.apps {
		if q.show || (q.name != "" && q.name != name) {
			continue
		}
		shown, err := held.shown(one)
		if err != nil {
			return nil, err
		}
		held.apps[name] = *shown
	}
	if q.name != "" {
		return held.apps[q.name], nil
	}
	return report.Instances{Apps: held.apps}, nil
}

// queues returns the queues of one application, or all. It filters them itself, because
// Deckhouse returns all queues if the application has none.
func (p Platform) queues(ctx context.Context, q question, data []byte) (any, error) {
	found, err := queuesOf(data)
	if err != nil {
		return nil, err
	}
	for name := range found.Queues {
		if q.name != "" && name != q.name && !strings.HasPrefix(name, q.name+"/") {
			delete(found.Queues, name)
		}
	}
	if q.show && len(found.Queues) > 0 {
		return found, nil
	}
	held, err := p.listAll(ctx)
	if err != nil {
		return nil, hiddenError(err)
	}
	if q.name != "" && len(found.Queues) == 0 {
		if _, ok := held.apps[q.name]; !ok {
			return nil, nil //nolint:nilnil // the application doesn't exist
		}
		found.Queues[q.name] = report.Queue{Tasks: []report.Task{}} // the newest format omits empty queues
	}
	for name, queue := range found.Queues {
		owner, _, _ := strings.Cut(name, "/")
		if !q.show && !held.holds(owner) {
			withhold(queue.Tasks)
		}
	}
	if q.show {
		return found, nil
	}
	return clean(*found, held)
}

// withhold hides errors whose secrets aren't known.
func withhold(tasks []report.Task) {
	for i := range tasks {
		if tasks[i].Error != "" {
			tasks[i].Error = withheld
		}
	}
}

func (p Platform) snapshots(ctx context.Context, q question, data []byte) (any, error) {
	held := &inventory{}
	if !q.show {
		var err error
		held, err = p.listAll(ctx)
		if err != nil {
			return nil, hiddenError(err)
		}
	}
	found, err := snapshotsOf(data)
	switch {
	case found == nil || err != nil:
		return nil, err
	case q.show:
		return found, nil
	}
	return clean(held.newGuard().Snapshots(*found), held)
}

func (p Platform) rendered(ctx context.Context, q question, data []byte) (answer, error) {
	guard := debug.Guard{Show: true}
	if !q.show {
		held, err := p.listAll(ctx)
		if err != nil {
			return answer{}, hiddenError(err)
		}
		guard = held.newGuard()
	}
	text, err := guard.Render(string(bytes.TrimLeft(data, "\n")))
	return answer{http.StatusOK, []byte(text)}, err
}

// nodes returns the graph, or the node in the question. It returns nil if that doesn't exist.
func (p Platform) nodes(ctx context.Context, q question, data []byte) (any, error) {
	found, err := schedulerOf(data)
	if err != nil {
		return nil, err
	}
	_, there := found.Nodes[q.name]
	if q.name != "" && !there {
		return nil, nil //nolint:nilnil // the node doesn't exist
	}
	if !q.show {
		held, err := p.listAll(ctx)
		if err != nil {
			return nil, hiddenError(err)
		}
		found, err = clean(*found, held)
		if err != nil {
			return nil, err
		}
	}
	if q.name != "" {
		return found.Nodes[q.name], nil
	}
	return found, nil
}
