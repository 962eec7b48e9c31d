package apply

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// releaseTick divides no second, so that the controllers rarely act at the same instant as the run.
const releaseTick = 230 * time.Millisecond

// fakeRelease plays the controllers and the kubelet for a run that also prunes a ConfigMap.
type fakeRelease struct {
	*harness
	start   time.Time
	objects []*plan.Object
	// controllers get the time since the start.
	controllers []func(now time.Duration)
}

func newFakeRelease(t *testing.T) *fakeRelease {
	return &fakeRelease{harness: newHarness(t), start: time.Now()}
}

func (f *fakeRelease) apply(ctx context.Context) Result {
	const old = "{apiVersion: v1, kind: ConfigMap, metadata: {name: old, namespace: x}}"
	f.cluster.put(f.t, old)
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(releaseTick):
				for _, control := range f.controllers {
					control(time.Since(f.start))
				}
			}
		}
	}()
	defer func() { done <- struct{}{} }()
	return f.runIn(ctx, append(f.objects, f.cluster.over(f.t, plan.OpDelete, old))...)
}

func (f *fakeRelease) hasPruned() bool { return !f.cluster.has("ConfigMap x/old") }

// at calls do once, unless the run ends first.
func (f *fakeRelease) at(moment time.Duration, do func()) {
	once := sync.OnceFunc(do)
	f.controllers = append(f.controllers, func(now time.Duration) {
		if now >= moment {
			once()
		}
	})
}

// fakeWorkload is a StatefulSet with one container.
type fakeWorkload struct {
	// startup is the time until the container is ready.
	startup time.Duration
	// life is the time until it crashes, or 0. With needs, it only crashes if that workload was away at its start.
	life  time.Duration
	needs *fakeWorkload

	name, image, hash, reported string
	generation, restarts        int
	started                     time.Duration
	isDoomed, isDown, isReady   bool
}

func (w *fakeWorkload) manifest() string {
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %s, namespace: x}, spec: {
  selector: {matchLabels: {app: %[1]s}}, template: {metadata: {annotations: {hash: %q}}, spec: {containers: [{name: c, image: %q}]}}}}`,
		w.name, w.hash, w.image)
}

// install adds a healthy workload to the cluster. Its fields only describe later versions.
func (f *fakeRelease) install(name string, w *fakeWorkload) *plan.Object {
	w.name = name
	w.image = "app:1"
	w.generation = 1
	w.isReady = true
	f.cluster.put(f.t, w.manifest())
	f.report(w)
	f.controllers = append(f.controllers, func(now time.Duration) {
		if w.generation > 1 {
			w.advance(now)
			f.report(w)
		}
	})
	return f.cluster.over(f.t, plan.OpNone, w.manifest())
}

// update adds a workload to which the run gives the image app:2.
func (f *fakeRelease) update(name string, w *fakeWorkload) *fakeWorkload {
	f.install(name, w)
	w.replacePod("app:2", 0)
	o := f.cluster.over(f.t, plan.OpUpdate, w.manifest())
	image := fieldpath.MakePathOrDie("spec", "template", "spec", "containers", fieldpath.KeyByFields("name", "c"), "image")
	o.Differences = []plan.Difference{{At: image, RestartsPods: true}}
	f.objects = append(f.objects, o)
	return w
}

// setImage acts as another user or a controller.
func (f *fakeRelease) setImage(w *fakeWorkload, image string) {
	w.replacePod(image, time.Since(f.start))
	f.cluster.put(f.t, w.manifest())
}

// restart acts as a reloader.
func (f *fakeRelease) restart(w *fakeWorkload) {
	w.hash += "x"
	f.setImage(w, w.image)
}

func (w *fakeWorkload) replacePod(image string, now time.Duration) {
	w.image = image
	w.generation++
	w.restarts = 0
	w.isReady = false
	w.startContainer(now)
}

func (w *fakeWorkload) startContainer(now time.Duration) {
	w.started = now
	w.isDoomed = w.life > 0 && (w.needs == nil || !w.needs.isHealthy())
}

func (w *fakeWorkload) isHealthy() bool { return w.isReady && !w.isDoomed }

// advance restarts a crashed container with the back-off of a kubelet.
func (w *fakeWorkload) advance(now time.Duration) {
	backOff := time.Second
	if w.restarts > 0 {
		backOff = min(5*time.Second<<w.restarts, 5*time.Minute)
	}
	if w.isDoomed && now >= w.started+w.life+backOff {
		w.restarts++
		w.startContainer(now)
	}
	w.isDown = w.isDoomed && now >= w.started+w.life
	w.isReady = !w.isDown && now >= w.started+w.startup
}

func (f *fakeRelease) report(w *fakeWorkload) {
	current := fmt.Sprint(w.generation, w.restarts, w.isDown, w.isReady)
	if current == w.reported {
		return
	}
	w.reported = current
	stamp := func(d time.Duration) string { return f.start.Add(d).Format(time.RFC3339) }
	state := fmt.Sprintf("state: {running: {startedAt: %q}}", stamp(w.started))
	if w.isDown {
		state = "state: {waiting: {reason: CrashLoopBackOff}}"
	}
	if w.isDown || w.restarts > 0 {
		state += fmt.Sprintf(", lastState: {terminated: {exitCode: 1, startedAt: %q, finishedAt: %q}}", stamp(0), stamp(w.life))
	}
	key := "StatefulSet x/" + w.name
	f.cluster.put(f.t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: %s-0, namespace: x, labels: {app: %[1]s},
  ownerReferences: [{controller: true, uid: %q}]}, status: {containerStatuses: [{name: c, ready: %t, restartCount: %d, %s}]}}`,
		w.name, f.uid(key), w.isReady, w.restarts, state))
	status := map[string]any{"observedGeneration": int64(w.generation), "replicas": int64(1), "currentReplicas": int64(1)}
	if w.isReady {
		status["readyReplicas"] = int64(1)
	}
	f.cluster.change(key, func(u *unstructured.Unstructured) { u.Object["status"] = status })
}

// addWidget adds a custom resource to the run. The result sets its condition Ready at some moment.
func (f *fakeRelease) addWidget() func(moment time.Duration, status string) {
	o := creates(f.t, "{"+widgetType+", metadata: {name: a, namespace: x}, spec: {size: 1}}")[0]
	o.Mapping.Subresources = sets.New("status")
	f.objects = append(f.objects, o)
	return func(moment time.Duration, status string) {
		f.at(moment, func() {
			f.cluster.change("Widget x/a", func(u *unstructured.Unstructured) { setCondition(u, "Ready", status, "", "") })
		})
	}
}

// addReloaded adds a ConfigMap to the run, and a workload that a reloader may restart for it.
func (f *fakeRelease) addReloaded(w *fakeWorkload, isInPlan bool) {
	config := creates(f.t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: x}}")[0]
	workload := f.install("reloaded", w)
	f.objects = append(f.objects, config)
	if isInPlan {
		f.objects = append(f.objects, workload)
	}
	f.exec.Reloads = []plan.Reload{{Workload: workload, Sources: []object.Ref{config.Ref}, HasReloader: true, WasReady: true}}
}

// addPart gives the custom resource a dependent that an event names. The result sets its phase at some moment.
func (f *fakeRelease) addPart() func(moment time.Duration, phase string) {
	const partType = "apiVersion: example.com/v1, kind: Part"
	f.cluster.put(f.t, "{apiVersion: v1, kind: Event, metadata: {name: e, namespace: x}, involvedObject: {"+partType+"}}")
	return func(moment time.Duration, phase string) {
		f.at(moment, func() {
			f.cluster.put(f.t, fmt.Sprintf("{%s, metadata: {name: p, namespace: x, ownerReferences: [{%s, uid: %q}]}}",
				partType, widgetType, f.uid("Widget x/a")))
			f.cluster.change("Part x/p", func(u *unstructured.Unstructured) { u.Object["status"] = map[string]any{"phase": phase} })
		})
	}
}
