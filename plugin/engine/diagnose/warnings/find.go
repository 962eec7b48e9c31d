package warnings

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Warning is trouble in an object that counts as ready.
type Warning struct {
	// Type is one of those in types.go.
	Type    string
	Message string
	// Time is when the trouble was last seen to begin. It may be zero.
	Time time.Time
	// Details have the events and the log of a Pod. They may be empty.
	Details []string
	// Cause is nil unless the warning was explained by a Pod or another object.
	Cause *cause.Cause
	// Advise returns the next step.
	Advise func(cause.Commands) string
}

// finding is a warning before its Pod was read, and before it was masked.
type finding struct {
	kind, text string
	time       time.Time
	remedy     cause.Remedy
	// explain finds the rest of the text and a better remedy. It may be nil.
	explain func(context.Context, cause.Finder) cause.Cause
	// usesHeadline is set if text doesn't name the object that the cause is about.
	usesHeadline bool
	mayReadLog   bool
}

// Subject is a live object that the user looks at.
type Subject struct {
	Live    *unstructured.Unstructured
	IsReady bool
	// StoppedReplicas is the recorded count of a workload that is now scaled to zero.
	StoppedReplicas int
}

// Finder searches the cluster at one moment.
type Finder struct {
	Pods  *pods.Reader
	Owned owned.Search
	// NewCauseFinder is only called for a finding.
	NewCauseFinder func() (cause.Finder, error)
	Now            time.Time
	// KeyChanges has every recorded ConfigMap and Secret, also without changes.
	KeyChanges map[object.Ref]state.KeyChanges
}

// Result has the warnings of the ready subjects.
type Result struct {
	Warnings map[object.Ref][]Warning
	// Unchecked explains why warnings may be missing, or is empty.
	Unchecked string
}

// maxLogs limits the warnings for which a log is read.
const maxLogs = 50

// search is safe for concurrent use.
type search struct {
	Finder
	view     *view.View
	subjects map[object.Ref]Subject
	// needsContent has the kinds whose content a link asks for. The others are listed as metadata.
	needsContent  sets.Set[schema.GroupKind]
	templates     map[string]*labelIndex
	withoutPods   sets.Set[object.Ref]
	troubled      cluster.Cache[string, []pastTrouble]
	stale         cluster.Cache[string, []outdated.Reader]
	deletedClaims cluster.Cache[string, []deletedClaim]

	mu     sync.Mutex
	unread map[string]error
}

// Find checks the ready subjects. The other ones have a cause of their own, which no warning repeats.
func (f Finder) Find(ctx context.Context, subjects map[object.Ref]Subject) Result {
	var objects []*unstructured.Unstructured
	for _, subject := range subjects {
		objects = append(objects, subject.Live)
	}
	f.Pods.Expect(objects)
	s := &search{
		Finder:       f,
		view:         view.New(f.Pods, &plan.Plan{}),
		subjects:     subjects,
		needsContent: findContentKinds(subjects),
		templates:    indexTemplates(subjects),
		withoutPods:  findOperatedWithoutPods(subjects),
		unread:       map[string]error{},
	}
	refs := slice.Filter(slices.SortedFunc(maps.Keys(subjects), object.CompareRefs), func(ref object.Ref) bool {
		return subjects[ref].IsReady
	})
	found := cluster.Map(refs, func(ref object.Ref) []finding { return s.runChecks(ctx, ref, subjects[ref].Live) })
	all := s.complete(ctx, slices.Concat(found...))
	result := Result{Warnings: map[object.Ref][]Warning{}, Unchecked: s.describeUnread()}
	for i, ref := range refs {
		count := len(found[i])
		if count > 0 {
			result.Warnings[ref] = all[:count:count]
			all = all[count:]
		}
	}
	return result
}

// runChecks puts an owned object first, since it is often the cause of a broken link.
func (s *search) runChecks(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	type check func(context.Context, object.Ref, *unstructured.Unstructured) []finding
	checks := []check{
		s.checkOwned,
		s.checkClaims,
		s.checkReplicas,
		s.checkRestarts,
		s.checkJobs,
		s.checkLinks,
		s.checkStaleConfig,
		checkAutoscaler,
	}
	return slices.Concat(cluster.Map(checks, func(run check) []finding { return run(ctx, ref, live) })...)
}

// complete explains and masks findings.
func (s *search) complete(ctx context.Context, found []finding) []Warning {
	for i := range min(len(found), maxLogs) {
		found[i].mayReadLog = true
	}
	return cluster.Map(found, func(f finding) Warning {
		finder, err := s.NewCauseFinder()
		if err != nil {
			return Warning{
				Type:    f.kind,
				Message: "a warning can't be masked: " + err.Error(),
				Advise:  cause.Remedy{Advice: "try again"}.Spell,
			}
		}
		finder.ShowsLogs = finder.ShowsLogs && f.mayReadLog
		return f.toWarning(ctx, finder)
	})
}

func (f finding) toWarning(ctx context.Context, finder cause.Finder) Warning {
	f.remedy.Advice = finder.Logs.Scrub(f.remedy.Advice)
	w := Warning{Type: f.kind, Message: finder.Logs.Scrub(f.text), Time: f.time, Advise: f.remedy.Spell}
	if f.explain == nil {
		return w
	}
	c := f.explain(ctx, finder)
	if c.IsKnown() {
		line := c.Summary[0]
		if f.usesHeadline {
			line = c.Headline
		}
		w.Message += ": " + line
		w.Details = c.Details
		w.Cause = &c
		w.Advise = func(with cause.Commands) string { return c.Advise(with).Next }
	}
	return w
}

// noteUnread keeps the error of a read, which may be nil.
func (s *search) noteUnread(kind string, err error) {
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unread[kind] = err
	}
}

func (s *search) describeUnread() string {
	names := slices.Sorted(maps.Keys(s.unread))
	for _, name := range names {
		if cluster.IsFailedRead(s.unread[name]) {
			return s.unread[name].Error()
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "you may not list " + strings.Join(names, ", ")
}
