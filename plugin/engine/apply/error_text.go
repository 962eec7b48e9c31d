package apply

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// explainer turns errors and logs into texts without secret values.
type explainer struct {
	exec *Executor
	plan *plan.Plan
	logs func() *podlog.Reader
}

func newExplainer(e *Executor, p *plan.Plan) *explainer {
	x := &explainer{exec: e, plan: p}
	x.logs = sync.OnceValue(x.newLogReader)
	return x
}

// explainReport explains the outcome of an attempt.
func (x *explainer) explainReport(n *node, rep attemptReport) explanation {
	if rep.reason != "" {
		return explanation{reason: x.scrub(n.planned, rep.reason), err: rep.err}
	}
	return x.explainError(n, "", rep.err)
}

func (x *explainer) explainError(n *node, prefix string, err error) explanation {
	return explanation{reason: prefix + x.describeError(n.planned, err), err: err}
}

// describeError describes an error about an object, without the object's name and without secret values.
func (x *explainer) describeError(o *plan.Object, err error) string {
	return x.scrub(o, errorText(err)) + apierror.Advice(err, o.Request.Send) + x.nameObstacles(o, err)
}

// scrub hides the secret values of one object in a text.
func (x *explainer) scrub(o *plan.Object, text string) string {
	return x.masker().ScrubAnswer(text, o.Desired.Body, o.Request.Send, o.Live)
}

// newLogReader hides the secret values of all objects of the run. Events and logs may contain any
// of them.
func (x *explainer) newLogReader() *podlog.Reader {
	var bodies []map[string]any
	for _, o := range x.plan.Objects {
		bodies = append(bodies, o.Desired.Body, o.Live)
	}
	return podlog.NewReader(x.exec.Logs, x.masker().With(bodies...))
}

func (x *explainer) masker() mask.Masker {
	masker := x.plan.Masker
	if x.exec.Masker != nil {
		masker = *x.exec.Masker
	}
	return masker.WithSecrets(x.exec.Hasher.Secrets)
}

// errorText describes an error with one line for each cause. The server's own message has them in
// one line and quotes complete values.
func errorText(err error) string {
	if err == nil {
		return ""
	}
	if isFieldConflict(err) {
		return conflictText(serverStatus(err))
	}
	status := serverStatus(err)
	if apierrors.IsInvalid(err) && status.Details != nil && len(status.Details.Causes) > 0 {
		return invalidText(status.Details.Causes)
	}
	var request *cluster.Error
	if errors.As(err, &request) {
		return request.Err.Error()
	}
	return err.Error()
}

// conflictText names each field with the manager that owns it.
func conflictText(status metav1.Status) string {
	var lines []string
	for _, c := range status.Details.Causes {
		if c.Type == metav1.CauseTypeFieldManagerConflict {
			lines = append(lines, fmt.Sprintf("%s is owned by %s",
				strings.TrimPrefix(c.Field, "."), parseManager(c.Message)))
		}
	}
	return "conflict: " + strings.Join(lines, "\n")
}

// parseManager extracts the manager from `conflict with "name" using v1`.
func parseManager(message string) string {
	return strings.TrimPrefix(message, "conflict with ")
}

func invalidText(causes []metav1.StatusCause) string {
	var lines []string
	for _, c := range causes {
		line := apierror.WithoutValue(c.Message)
		if !apierror.IsWholeObject(c.Field) {
			line = c.Field + ": " + line
		}
		lines = append(lines, apierror.Shorten(line))
	}
	return strings.Join(lines, "\n")
}
