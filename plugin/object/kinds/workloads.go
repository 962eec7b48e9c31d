package kinds

import (
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Workload describes a kind that runs Pods. Paths are lists of keys, and must not be changed.
type Workload struct {
	// Template is the path of the Pod template. It is empty for a Pod.
	Template []string
	// HasSelector is set if spec.selector is a label selector for the Pods.
	HasSelector bool
	// Ends is set if the Pods run to completion.
	Ends bool
	// RollsOut is set if a changed template replaces the Pods.
	RollsOut bool
	// Strategy is the key in spec that says how that happens.
	Strategy string
	// ReplacesInPlace is set if a new Pod only starts after the old one was deleted.
	ReplacesInPlace bool
	// KeepsBrokenPods is set if an old Pod that isn't ready stops the rollout.
	KeepsBrokenPods bool
	// IsPromoted is set if old Pods serve until a promotion, which may come after the run. The controller
	// pins Services to one revision with HashLabel.
	IsPromoted bool
	// Child is the kind between the workload and its Pods. It is zero if the workload owns them itself.
	Child schema.GroupVersionKind
	// HashLabel is the Pod's label with the end of its Child's name. The beginning is the workload's name.
	HashLabel string
	// Revision is the path of the newest revision in the workload. ChildRevision is the path of the
	// revision in a Child, or else in a Pod. Both are empty if all Pods count as new.
	Revision, ChildRevision []string
}

var specTemplate = []string{"spec", "template"}

// Rollout is the workload of Argo Rollouts. With spec.workloadRef, it has no template of its own.
var Rollout = schema.GroupKind{Group: "argoproj.io", Kind: "Rollout"}

var workloads = map[schema.GroupKind]Workload{
	Pod:                             {},
	{Kind: "ReplicationController"}: {Template: specTemplate},
	ReplicaSet:                      {Template: specTemplate, HasSelector: true},
	Job:                             {Template: specTemplate, HasSelector: true, Ends: true},
	CronJob: {
		Template: []string{"spec", "jobTemplate", "spec", "template"},
		Ends:     true,
		Child:    Job.WithVersion("v1"),
	},
	Deployment: {
		Template:      specTemplate,
		HasSelector:   true,
		RollsOut:      true,
		Strategy:      "strategy",
		Child:         ReplicaSet.WithVersion("v1"),
		HashLabel:     "pod-template-hash",
		Revision:      annotation("deployment.kubernetes.io/revision"),
		ChildRevision: annotation("deployment.kubernetes.io/revision"),
	},
	StatefulSet: {
		Template:        specTemplate,
		HasSelector:     true,
		RollsOut:        true,
		Strategy:        "updateStrategy",
		ReplacesInPlace: true,
		KeepsBrokenPods: true,
		Revision:        []string{"status", "updateRevision"},
		ChildRevision:   label("controller-revision-hash"),
	},
	DaemonSet: {
		Template:        specTemplate,
		HasSelector:     true,
		RollsOut:        true,
		Strategy:        "updateStrategy",
		ReplacesInPlace: true,
		Revision:        annotation("deprecated.daemonset.template.generation"),
		ChildRevision:   label("pod-template-generation"),
	},
	Rollout: {
		Template:      specTemplate,
		HasSelector:   true,
		RollsOut:      true,
		Strategy:      "strategy",
		IsPromoted:    true,
		Child:         ReplicaSet.WithVersion("v1"),
		HashLabel:     "rollouts-pod-template-hash",
		Revision:      []string{"status", "currentPodHash"},
		ChildRevision: label("rollouts-pod-template-hash"),
	},
}

func annotation(key string) []string { return []string{"metadata", "annotations", key} }

func label(key string) []string { return []string{"metadata", "labels", key} }

// FindWorkload returns the facts about a kind. They are zero if the kind doesn't run Pods.
func FindWorkload(kind schema.GroupKind) Workload { return workloads[kind] }

// ReadStrategy returns the strategy of a workload's rollouts, or nil.
func ReadStrategy(workload map[string]any) map[string]any {
	return fields.MapAt(workload, "spec", workloads[object.RefOf(workload).GroupKind()].Strategy)
}

// IsWorkload reports whether an object is a Pod, or of a known kind with a Pod template.
func IsWorkload(ref object.Ref) bool {
	_, found := workloads[ref.GroupKind()]
	return found
}

// MayOwnPods reports whether an object is a workload, or a custom resource in a namespace.
func MayOwnPods(ref object.Ref) bool {
	return ref.Namespace != "" && (IsWorkload(ref) || !IsBuiltIn(ref.Group))
}

// GuessOwner returns the workload of a Pod without a request, because children are named after
// their workload. It returns the Pod's controller if that isn't such a child, or else the Pod itself.
func GuessOwner(pod metav1.Object) object.Ref {
	ref := object.Ref{Kind: Pod.Kind, Namespace: pod.GetNamespace(), Name: pod.GetName()}
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return ref
	}
	child := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind)
	podLabels := pod.GetLabels()
	ref.Group = child.Group
	ref.Kind = child.Kind
	ref.Name = owner.Name
	for kind, w := range workloads {
		hash := podLabels[w.HashLabel]
		if hash != "" && w.Child.Kind == child.Kind && strings.HasSuffix(owner.Name, "-"+hash) {
			ref.Group = kind.Group
			ref.Kind = kind.Kind
			ref.Name = strings.TrimSuffix(owner.Name, "-"+hash)
		}
	}
	return ref
}

// DesiredRevision returns the revision that a live workload wants for one of its Pods. A partition
// keeps the first Pods at the current revision.
func DesiredRevision(workload map[string]any, pod string) string {
	if IsBelowPartition(workload, pod) {
		return fields.TextAt(workload, "status", "currentRevision")
	}
	return fields.TextAt(workload, workloads[object.RefOf(workload).GroupKind()].Revision...)
}

// IsBelowPartition reports whether the rollout of a StatefulSet leaves one of its Pods alone.
func IsBelowPartition(workload map[string]any, pod string) bool {
	partition, _ := object.Field(workload, "spec", "updateStrategy", "rollingUpdate", "partition").(int64)
	first, _ := object.Field(workload, "spec", "ordinals", "start").(int64)
	ordinal, err := strconv.ParseInt(pod[strings.LastIndex(pod, "-")+1:], 10, 64)
	return err == nil && ordinal < first+partition
}

// ListLastingWorkloads returns the kinds that may start Pods at any time, and that no other workload creates.
func ListLastingWorkloads() (all []schema.GroupKind) {
	for kind, w := range workloads {
		if w.RollsOut || !w.Child.Empty() {
			all = append(all, kind)
		}
	}
	slices.SortFunc(all, func(a, b schema.GroupKind) int { return strings.Compare(a.Kind, b.Kind) })
	return all
}

// IsIdle reports whether a workload is suspended or has no replicas.
func IsIdle(body map[string]any) bool {
	return object.Field(body, "spec", "replicas") == int64(0) || object.Field(body, "spec", "suspend") == true
}

// IsControllerLabel reports whether Pods get a label from their controller, and not from their template.
func IsControllerLabel(key string) bool {
	return strings.HasSuffix(key, "pod-template-hash") ||
		slices.Contains([]string{"controller-revision-hash", "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"}, key)
}
