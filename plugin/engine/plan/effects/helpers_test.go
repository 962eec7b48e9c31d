package effects

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// scenario has objects in flow style, one on each line.
type scenario struct {
	// files are applied and live. edits are pairs of an old and a new text in them.
	files string
	edits []string
	// added is new in the files. others only exist in the cluster.
	added, others, hooks string
	// isOfHelm makes the plan a prediction of Helm. editPlan adds what only the planner knows.
	isOfHelm bool
	editPlan func(*plan.Plan)
	// replaces turns updates into replacements.
	replaces bool
	// comparesFiles leaves out the cluster. isStuck gives workloads Pods of an earlier template.
	comparesFiles, isStuck bool
	// isPreview is that of the Finder.
	isPreview bool
	// readyPods is the number in the status of each workload.
	readyPods int64
	// handsOver plans the handovers first, and noWait is --wait=false.
	handsOver, noWait bool
	// refusal answers the first dry run, and liveRefusal the second. forbidden and failing are kinds that can't be listed.
	refusal, liveRefusal, forbidden, failing string
	want                                     []string
}

// stubCluster lists fixed objects. The scripts effect-*.txtar use a real server.
type stubCluster struct {
	pods.Client
	scenario
	objects  []object.Object
	mu       sync.Mutex
	requests []string
	trials   atomic.Int32
}

func (s *stubCluster) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion(version)}, nil
}

func (s *stubCluster) record(request string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = append(s.requests, request)
}

func (s *stubCluster) List(_ context.Context, m cluster.Mapping, o cluster.ListOptions) (out []*unstructured.Unstructured, err error) {
	s.record("list " + m.GVK.Kind + " " + o.Namespace)
	if m.GVK.Kind == s.forbidden {
		return nil, &cluster.Error{Verb: "list", GroupKind: m.GVK.GroupKind(), Err: apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("User cannot list"))}
	}
	if m.GVK.Kind == s.failing {
		return nil, &cluster.Error{Verb: "list", GroupKind: m.GVK.GroupKind(), Err: apierrors.NewServiceUnavailable("down")}
	}
	for _, live := range s.objects {
		if ref := live.Ref(); ref.GroupKind() == m.GVK.GroupKind() && (o.Namespace == "" || ref.Namespace == o.Namespace) {
			out = append(out, &unstructured.Unstructured{Object: live.Body})
		}
	}
	return out, nil
}

func (s *stubCluster) Get(_ context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error) {
	for _, live := range s.objects {
		if live.Ref() == newRef(m.GVK.GroupKind(), namespace, name) {
			return live.Unstructured(), nil
		}
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, name)
}

func (s *stubCluster) Create(_ context.Context, _ cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	refusal := s.refusal
	if s.refusal != "" && s.trials.Add(1) == 2 {
		refusal = s.liveRefusal
	} else {
		s.record(fmt.Sprint("create ", object.RefOf(body), " ", o.DryRun))
	}
	if refusal != "" {
		return nil, errors.New(refusal)
	}
	return &unstructured.Unstructured{Object: body}, nil
}

// parse reads lines of the form "Kind name FIELDS". A field meta is added to the metadata.
func parse(t *testing.T, text string) []object.Object {
	t.Helper()
	groups := map[string]string{
		"Deployment": "apps", "StatefulSet": "apps", "DaemonSet": "apps", "Job": "batch", "CronJob": "batch",
		"Certificate": "cert-manager.io", "Database": "example.com", "ServiceMonitor": "monitoring.coreos.com",
		"CustomResourceDefinition": "apiextensions.k8s.io", "ValidatingAdmissionPolicy": "admissionregistration.k8s.io",
		"Role": kinds.Role.Group, "ClusterRole": kinds.Role.Group, "RoleBinding": kinds.Role.Group, "ClusterRoleBinding": kinds.Role.Group,
	}
	for _, row := range links.Rows() {
		for _, kind := range slices.Concat(row.From, row.To) {
			groups[kind.Kind] = kind.Group
		}
	}
	var out []object.Object
	for line := range strings.Lines(text) {
		words := strings.SplitN(strings.TrimSpace(line)+" ", " ", 3)
		if words[0] == "" {
			continue
		}
		kind, version := words[0], strings.TrimPrefix(groups[words[0]]+"/v1", "/")
		o := fixture.Objects(t, fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", version, kind, words[1], words[2]))[0]
		meta := o.Body["metadata"].(map[string]any)
		more, _ := o.Body["meta"].(map[string]any)
		for key, value := range more {
			meta[key] = value
		}
		delete(o.Body, "meta")
		if !links.IsClusterScoped(o.Ref().GroupKind()) && meta["namespace"] == nil && !slices.Contains([]string{"Namespace", "PersistentVolume", "Node"}, kind) {
			meta["namespace"] = "n"
		}
		out = append(out, o)
	}
	return out
}

func (s scenario) find(t *testing.T) ([]plan.Finding, []string) {
	t.Helper()
	for i := 0; i < len(s.edits); i += 2 {
		assert.Contains(t, s.files, s.edits[i])
	}
	live := parse(t, s.files)
	p := planner.Against(parse(t, strings.NewReplacer(s.edits...).Replace(s.files)+"\n"+s.added), live, nil, nil)
	if s.comparesFiles {
		return Finder{ComparesFiles: true}.Find(t.Context(), p), nil
	}
	for _, o := range p.Objects {
		if o.Live != nil && kinds.IsWorkload(o.Ref) {
			o.UID, o.Live = "uid", object.Copy(o.Live)
			o.Live["status"] = map[string]any{"readyReplicas": s.readyPods, "replicas": object.Field(o.Live, "spec", "replicas"), "currentNumberScheduled": int64(3), "desiredNumberScheduled": int64(3)}
			if status := o.Live["status"].(map[string]any); !s.isStuck {
				status["updatedReplicas"], status["updatedNumberScheduled"] = status["replicas"], int64(3)
			}
		}
		if s.replaces && o.Op == plan.OpUpdate {
			o.SetOp(plan.OpReplace, "")
		}
	}
	p.IsOfHelm = s.isOfHelm
	if s.editPlan != nil {
		s.editPlan(p)
	}
	stub := &stubCluster{scenario: s, objects: append(live, parse(t, s.others)...)}
	var hooks []plan.HookRun
	for _, o := range parse(t, s.hooks) {
		hook, _, _ := helm.ReadHook(o)
		hook.Object = o
		event := helm.Event(o.Annotation(helm.HookAnnotation))
		hooks = append(hooks, plan.HookRun{Hook: hook, Ref: o.Ref(), Event: event, IsLost: hook.Deletes(helm.OnSuccess)})
	}
	reader := pods.NewReader(stub)
	if s.handsOver {
		assert.NoError(t, handover.Planner{Pods: reader, NoWait: s.noWait}.Plan(t.Context(), p))
	}
	return Finder{Cluster: stub, Pods: reader, Hooks: hooks, IsPreview: s.isPreview}.Find(t.Context(), p), stub.requests
}

// checkScenarios compares the effects of one type. No request may be sent twice.
func checkScenarios(t *testing.T, effectType string, all map[string]scenario) {
	t.Helper()
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			found, requests := s.find(t)
			var got []string
			for _, e := range found {
				if e.Type == effectType {
					got = append(got, string(e.Severity)+" "+e.Message)
				}
			}
			assert.Equal(t, s.want, got)
			assert.ElementsMatch(t, requests, slices.Compact(slices.Sorted(slices.Values(requests))))
		})
	}
}

func texts(list ...string) []string { return list }

// web returns a workload with two Pods. container and pod are additional fields.
func web(kind, container, pod string) string {
	return fmt.Sprintf("%s web spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: %s}}\n", kind, podSpec(container, pod))
}

func podSpec(container, pod string) string {
	return fmt.Sprintf("{containers: [{name: c, image: web-1, %s}], %s}", container, pod)
}

// webPod returns a ready Pod of the Deployment web.
func webPod(container, pod string) string {
	return "Pod web-h-1 meta: {labels: {app: web, pod-template-hash: h, role: leader}, " +
		"ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-h, controller: true}]}, " +
		"status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}, spec: " + podSpec(container, pod) + "\n"
}

// grant returns a Role with one rule, and its binding to an account.
func grant(account, verb, resource string) string {
	return fmt.Sprintf("Role r rules: [{apiGroups: [''], resources: [%s], verbs: [%s]}]\n"+
		"RoleBinding b roleRef: {kind: Role, name: r}, subjects: [{kind: ServiceAccount, name: %s}]\n", resource, verb, account)
}
