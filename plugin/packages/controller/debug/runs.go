package debug

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func (s server) serveRuns(_ context.Context, q question) (any, error) {
	if _, ok := s.Instance(q.name); !ok {
		return nil, s.notFound(q.name)
	}
	number, err := strconv.Atoi(cmp.Or(q.more.Get("run"), "0"))
	if err != nil {
		return nil, &statusError{http.StatusBadRequest, "run: wanted a number"}
	}
	runs, err := s.Runs(q.name, number)
	return report.RecordedRuns{Items: runs}, err
}

// Runs returns recorded runs of an application's hooks: one, or all if number is 0.
func (c Client) Runs(ctx context.Context, name string, number int) (*report.RecordedRuns, error) {
	return decodeAnswer[report.RecordedRuns](c.send(ctx, "packages/runs/"+url.PathEscape(name), url.Values{"run": {strconv.Itoa(number)}}))
}
