package filetest

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/expression"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// Cluster reads objects; *cluster.Client implements it.
type Cluster interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	cluster.ListWatcher
}

// Test is a test with its compiled condition.
type Test struct {
	settings  config.Test
	condition *expression.Condition
	gk        schema.GroupKind
	version   string
}

// variable is the name of the object in conditions.
const variable = "object"

// Compile compiles the condition of a test. Errors have the file and line of the test.
func Compile(t config.Test) (*Test, error) {
	gv, err := schema.ParseGroupVersion(t.APIVersion)
	if err != nil {
		return nil, fmt.Errorf("%s:%d: resource.apiVersion: %w", t.File, t.Line, err)
	}
	p := &Test{settings: t, gk: gv.WithKind(t.Kind).GroupKind(), version: gv.Version}
	if t.Type != config.WaitUntil {
		return p, nil
	}
	p.condition, err = expression.CompileFor(variable, t.Condition)
	if err != nil {
		return nil, fmt.Errorf("%s:%d: condition: %w", t.File, t.Line, err)
	}
	return p, nil
}

// String describes what the test waits for.
func (p *Test) String() string {
	name := p.gk.String() + " " + p.settings.Name
	if p.settings.Namespace != "" {
		name = p.gk.String() + " " + p.settings.Namespace + "/" + p.settings.Name
	}
	switch {
	case p.condition != nil:
		return fmt.Sprintf("%s meets %s", name, p.condition)
	case p.settings.ShouldExist:
		return name + " exists"
	default:
		return name + " doesn't exist"
	}
}

// Run waits until the test passes. It fails after too many failed checks in a row, after the
// timeout, or when ctx ends.
func (p *Test) Run(ctx context.Context, c Cluster, k clock.WithTicker) error {
	r := &run{Test: p, cluster: c, clock: k}
	limited, cancel := r.withTimeout(ctx)
	defer cancel()
	err := r.follow(limited)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case limited.Err() != nil:
		return r.notPassed(fmt.Sprintf("within %s", p.settings.Timeout))
	}
	return err
}

// run is one call of Test.Run.
type run struct {
	*Test
	cluster   Cluster
	clock     clock.WithTicker
	good, bad int
	reason    string // the reason of the last failed check
}

// withTimeout returns a context that ends after the timeout of the test.
func (r *run) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if r.settings.Timeout == 0 {
		return ctx, cancel
	}
	timer := r.clock.NewTimer(r.settings.Timeout)
	go func() {
		select {
		case <-timer.C():
			cancel()
		case <-ctx.Done():
			timer.Stop()
		}
	}()
	return ctx, cancel
}

// notPassed returns the error of a failed test with the last reason.
func (r *run) notPassed(why string) error {
	text := fmt.Sprintf("%s:%d: test did not pass %s: %s", r.settings.File, r.settings.Line, why, r.Test)
	if r.reason != "" {
		text += ": " + r.reason
	}
	return errors.New(text)
}

// errPassed ends the watch of a test that passed.
var errPassed = errors.New("passed")

// follow watches the object until the test has passed or failed.
func (r *run) follow(ctx context.Context) error {
	for {
		err := r.round(ctx)
		switch {
		case errors.Is(err, errPassed):
			return nil
		case err != nil:
			return err
		case !r.sleep(ctx, r.settings.Interval):
			return ctx.Err()
		}
	}
}

// round watches the object until the test ends. If the object can't be read, this is a failed
// check.
//
// A result counts when it changes, and then once per interval. So a number of equal results in a
// row always takes this number of intervals, no matter how often the object is written.
func (r *run) round(ctx context.Context) error {
	m, err := r.cluster.Mapping(ctx, r.gk, r.version)
	if err != nil {
		return r.countError(ctx, err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	observations := r.observe(ctx, m)
	var now *unstructured.Unstructured
	var again <-chan time.Time // nil until the first answer
	stopTicker := func() {}
	defer func() { stopTicker() }()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-again:
		case next := <-observations:
			if next.err != nil {
				return r.countError(ctx, next.err)
			}
			now = next.live
			good, _ := r.judge(now)
			if again != nil && good == (r.good > 0) {
				continue
			}
			stopTicker()
			ticker := r.clock.NewTicker(r.settings.Interval)
			again = ticker.C()
			stopTicker = ticker.Stop
		}
		if err := r.answer(now); err != nil {
			return err
		}
	}
}

// observation is the current state of the object, or the error that occurred. live is nil if the
// object doesn't exist.
type observation struct {
	live *unstructured.Unstructured
	err  error
}

// observe watches the object until ctx ends.
func (r *run) observe(ctx context.Context, m cluster.Mapping) <-chan observation {
	namespace := r.settings.Namespace
	if !m.Namespaced {
		namespace = ""
	}
	out := make(chan observation)
	go func() {
		for live, err := range cluster.FollowOne(ctx, r.cluster, r.clock, m, namespace, r.settings.Name) {
			select {
			case out <- observation{live, err}:
			case <-ctx.Done():
			}
		}
	}()
	return out
}

// countError counts an error as a failed check, since the kind may not be served yet, or the
// server may be busy.
func (r *run) countError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var none *cluster.ErrNoKind
	if r.condition == nil && !r.settings.ShouldExist && errors.As(err, &none) {
		return r.count(true, "") // the cluster has no objects of a kind that it doesn't serve
	}
	if apierrors.IsForbidden(err) {
		return r.notPassed(fmt.Sprintf("because the object can't be read (%v)", err))
	}
	return r.count(false, err.Error())
}

// answer judges the object and counts the answer. now is nil if the object is missing.
func (r *run) answer(now *unstructured.Unstructured) error {
	good, reason := r.judge(now)
	return r.count(good, reason)
}

// judge reports whether the object passes the test, and the reason if it doesn't.
func (r *run) judge(now *unstructured.Unstructured) (good bool, reason string) {
	switch {
	case r.condition == nil && (now != nil) == r.settings.ShouldExist:
		return true, ""
	case r.condition == nil && now != nil:
		return false, "the object still exists"
	case now == nil:
		return false, "the object doesn't exist"
	}
	holds, err := r.condition.Holds(now.Object)
	switch {
	case err != nil:
		return false, "the condition can't be evaluated yet"
	case !holds:
		return false, "the condition is false"
	}
	return true, ""
}

// count counts an answer, and ends the test after enough equal ones in a row.
func (r *run) count(good bool, reason string) error {
	if good {
		r.good = r.good + 1
		r.bad = 0
		if r.good >= r.settings.Successes {
			return errPassed
		}
		return nil
	}
	r.good = 0
	r.bad = r.bad + 1
	r.reason = reason
	if r.settings.Failures > 0 && r.bad >= r.settings.Failures {
		return r.notPassed(fmt.Sprintf("after %d consecutive failed checks", r.bad))
	}
	return nil
}

func (r *run) sleep(ctx context.Context, d time.Duration) bool {
	timer := r.clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C():
		return true
	case <-ctx.Done():
		return false
	}
}
