package health

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/follow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// Monitor watches the workloads of all applications. It is safe for concurrent use. Don't
// change its fields after Start.
type Monitor struct {
	Pool *follow.Pool
	// Report receives the condition Scaled of the application NAMESPACE.INSTANCE. Calls
	// don't overlap. Report must not call the Monitor.
	Report func(name string, c status.Condition)
	// Namespaces are watched one by one, for a user without access to the whole cluster. If
	// empty, the whole cluster is watched.
	Namespaces []string

	mu        sync.Mutex
	followed  []*follow.Following
	workloads map[string]map[object.Ref]readiness.Verdict // by application
	owner     map[object.Ref]string
	unready   map[object.Ref]*unstructured.Unstructured // the workloads for CheckPods
	watched   map[string]status.Condition               // last reported condition
}

// workloadKinds are the kinds that determine the health of applications.
func workloadKinds() []cluster.Mapping {
	kind := func(kind, resource string) cluster.Mapping {
		gv := schema.GroupVersion{Group: "apps", Version: "v1"}
		return cluster.Mapping{GVK: gv.WithKind(kind), GVR: gv.WithResource(resource), Namespaced: true}
	}
	return []cluster.Mapping{kind("Deployment", "deployments"), kind("StatefulSet", "statefulsets")}
}

// unneededFields lists large fields of workloads that no verdict needs.
func unneededFields() []string {
	return []string{"metadata.managedFields", "spec.template", "spec.volumeClaimTemplates"}
}

// Start opens the watches and waits until all existing workloads have been received. If ctx
// ends before that, it returns an error with the reason. The watches stay open then.
func (m *Monitor) Start(ctx context.Context) error {
	var following []*follow.Following
	namespaces := m.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, kind := range workloadKinds() {
		for _, namespace := range namespaces {
			query := follow.Query{
				Mapping:   kind,
				Namespace: namespace,
				Labels:    api.LabelHealth,
				Without:   unneededFields(),
			}
			following = append(following, m.Pool.Follow(query, &listener{
				monitor:   m,
				kind:      kind.GVK.Kind,
				namespace: namespace,
			}))
		}
	}
	m.mu.Lock()
	m.followed = append(m.followed, following...)
	m.mu.Unlock()
	for i, f := range following {
		if err := f.Wait(ctx); err != nil {
			return fmt.Errorf("watch the %s of applications: %w", workloadKinds()[i/len(namespaces)].GVR.Resource, err)
		}
	}
	return nil
}

// Stop closes the watches. There are no reports afterwards.
func (m *Monitor) Stop() {
	m.mu.Lock()
	following := m.followed
	m.followed = nil
	m.mu.Unlock()
	for _, f := range following {
		f.Stop()
	}
}

// Watch starts the reports on an application with its current condition.
func (m *Monitor) Watch(namespace, instance string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.watched == nil {
		m.watched = map[string]status.Condition{}
	}
	name := api.InstanceName(namespace, instance)
	if _, ok := m.watched[name]; !ok {
		m.watched[name] = status.Condition{}
	}
	m.reportChange(name)
}

// Forget ends the reports on an application. It does nothing for an application that isn't
// watched.
func (m *Monitor) Forget(namespace, instance string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.watched, api.InstanceName(namespace, instance))
}

// reportChange reports the condition of a watched application if it has changed.
func (m *Monitor) reportChange(name string) {
	last, ok := m.watched[name]
	if !ok {
		return
	}
	workloads := make(map[string]readiness.Verdict, len(m.workloads[name]))
	for ref, v := range m.workloads[name] {
		workloads[ref.Brief()] = v
	}
	now := Sum(workloads)
	if now != last {
		m.watched[name] = now
		m.Report(name, now)
	}
}

// listener receives the workloads of one kind, in one namespace or in all.
type listener struct {
	monitor         *Monitor
	kind, namespace string
}

// Reset receives the complete list of workloads.
func (l *listener) Reset(bodies []map[string]any) {
	m := l.monitor
	m.mu.Lock()
	defer m.mu.Unlock()
	there := map[object.Ref]bool{}
	changed := map[string]bool{}
	for _, body := range bodies {
		there[object.RefOf(body)] = true
		m.set(body, changed)
	}
	for ref := range m.owner {
		if ref.Kind == l.kind && (l.namespace == "" || ref.Namespace == l.namespace) && !there[ref] {
			m.remove(ref, changed)
		}
	}
	for name := range changed {
		m.reportChange(name)
	}
}

// Set receives a new or changed workload.
func (l *listener) Set(body map[string]any) {
	l.monitor.change(func(changed map[string]bool) { l.monitor.set(body, changed) })
}

// Remove handles the deletion of a workload.
func (l *listener) Remove(ref object.Ref) {
	l.monitor.change(func(changed map[string]bool) { l.monitor.remove(ref, changed) })
}

func (m *Monitor) change(by func(changed map[string]bool)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	changed := map[string]bool{}
	by(changed)
	for name := range changed {
		m.reportChange(name)
	}
}

// set stores the verdict on a workload. The label names its application, which must be in
// the same namespace.
func (m *Monitor) set(body map[string]any, changed map[string]bool) {
	u := &unstructured.Unstructured{Object: body}
	ref := object.RefOf(body)
	name := u.GetLabels()[api.LabelHealth]
	namespace, _, ok := api.SplitInstanceName(name)
	if !ok || namespace != ref.Namespace {
		name = ""
	}
	before := m.owner[ref]
	if before != name {
		m.remove(ref, changed)
	}
	if name == "" {
		return
	}
	if m.workloads == nil {
		m.unready = map[object.Ref]*unstructured.Unstructured{}
		m.workloads = map[string]map[object.Ref]readiness.Verdict{}
		m.owner = map[object.Ref]string{}
	}
	if m.workloads[name] == nil {
		m.workloads[name] = map[object.Ref]readiness.Verdict{}
	}
	m.owner[ref] = name
	m.workloads[name][ref] = Judge(body)
	changed[name] = true
	m.unready[ref] = u
	if m.workloads[name][ref].State != readiness.Waiting {
		delete(m.unready, ref)
	}
}

func (m *Monitor) remove(ref object.Ref, changed map[string]bool) {
	name, ok := m.owner[ref]
	if !ok {
		return
	}
	delete(m.owner, ref)
	delete(m.unready, ref)
	delete(m.workloads[name], ref)
	if len(m.workloads[name]) == 0 {
		delete(m.workloads, name)
	}
	changed[name] = true
}

// PodInterval is the time between two calls of CheckPods.
const PodInterval = 10 * time.Second

// CheckPods fails the workloads whose Pods can't pull an image or keep crashing, until the workload changes.
func (m *Monitor) CheckPods(ctx context.Context, live *pods.Reader) {
	m.mu.Lock()
	unready := maps.Clone(m.unready)
	m.mu.Unlock()
	for ref, workload := range unready {
		all, _ := live.Find(ctx, workload) // without its Pods, the workload still isn't ready
		troubles := readiness.JudgePods(workload, all)
		m.change(func(changed map[string]bool) {
			name := m.owner[ref]
			if m.unready[ref] == workload && len(troubles) > 0 && troubles[0].Fault.Text != "" {
				m.workloads[name][ref] = readiness.Verdict{
					State:  readiness.Failed,
					Reason: "its Pods " + troubles[0].Fault.Text,
				}
				changed[name] = true
			}
		})
	}
}
