package inspect

import (
	"context"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/warnings"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// surveyTimeout limits the search for warnings.
const surveyTimeout = 30 * time.Second

// warningsCache is the last search for warnings.
type warningsCache struct {
	warnings.Result
	expires     time.Time
	wasAllReady bool
}

// isDue reports whether the search must be repeated. It skips objects that aren't ready, so the first status in which
// all are ready needs a new one.
func (c warningsCache) isDue(now time.Time, isAllReady bool) bool {
	return !now.Before(c.expires) || (isAllReady && !c.wasAllReady)
}

// statusReader reads and masks the Pods, events and owned objects for one status.
type statusReader struct {
	pods      *pods.Reader
	owned     owned.Search
	newFinder func() (cause.Finder, error)
}

func (r *Set) newLook(ctx context.Context, reader *pods.Reader, namespaces []string) statusReader {
	search := owned.Search{Namespaces: namespaces, WaitRules: r.Rules.WaitRules, MayListAllKinds: !r.isFollowing}
	newFinder := sync.OnceValues(func() (cause.Finder, error) { return r.newFinder(ctx, reader, search) })
	return statusReader{pods: reader, owned: search, newFinder: newFinder}
}

// findWarnings renews the warningsCache if it is due. The search for causes then shares its lists.
func (r *Set) findWarnings(ctx context.Context, objects []*facts.ObjectStatus) statusReader {
	namespaces := sets.New[string]()
	isAllReady := true
	for _, o := range objects {
		isAllReady = isAllReady && o.Status == inventory.Ready
		if o.Live != nil {
			namespaces.Insert(o.Live.GetNamespace())
		}
	}
	namespaces.Delete("")
	start := r.Loader.Clock.Now()
	if !r.warningsCache.isDue(start, isAllReady) {
		return r.newLook(ctx, pods.NewReader(r.Client), sets.List(namespaces))
	}
	l := r.newLook(ctx, pods.NewSurvey(r.Client, len(namespaces)), sets.List(namespaces))
	limited, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	finder := warnings.Finder{Pods: l.pods, Owned: l.owned, NewCauseFinder: l.newFinder, Now: start, KeyChanges: r.listKeyChanges()}
	result := finder.Find(limited, listSubjects(objects))
	// In a large cluster, a watch repeats these lists less often.
	pause := min(10*r.Loader.Clock.Since(start), 2*surveyTimeout)
	r.warningsCache = warningsCache{Result: result, expires: start.Add(max(causeAge, pause)), wasAllReady: isAllReady}
	return l
}

// WarningsUnchecked explains why the last status may lack warnings, or is empty.
func (r *Set) WarningsUnchecked() string {
	return r.Loader.Masker(false).Scrub(r.warningsCache.Unchecked)
}

// addWarnings gives a ready object its warnings, and the details and the advice of the first one.
func (r *Set) addWarnings(o *facts.ObjectStatus, commands cause.Commands) {
	if o.Live == nil || o.Status != inventory.Ready {
		return
	}
	found := r.warningsCache.Warnings[object.RefOf(o.Live.Object)]
	for _, w := range found {
		o.Warnings = append(o.Warnings, facts.Warning{
			Type:    w.Type,
			Message: w.Message,
			Time:    w.Time,
			Next:    w.Advise(commands),
		})
	}
	if len(o.Warnings) > 0 {
		o.Details = found[0].Details
		o.Next = o.Warnings[0].Next
	}
}

func (r *Set) listKeyChanges() map[object.Ref]state.KeyChanges {
	all := map[object.Ref]state.KeyChanges{}
	for _, rec := range r.lastRead {
		for _, e := range rec.Entries {
			if view.IsSetting(e.Key.Ref()) {
				all[e.Key.Ref()] = e.KeyChanges
			}
		}
	}
	return all
}

func listSubjects(objects []*facts.ObjectStatus) map[object.Ref]warnings.Subject {
	subjects := map[object.Ref]warnings.Subject{}
	for _, o := range objects {
		if o.Live != nil {
			subjects[object.RefOf(o.Live.Object)] = warnings.Subject{
				Live:            o.Live,
				IsReady:         o.Status == inventory.Ready,
				StoppedReplicas: o.StoppedReplicas,
			}
		}
	}
	return subjects
}
