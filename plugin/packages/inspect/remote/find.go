package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Finder finds the controller for the applications of a cluster.
type Finder struct {
	Client *cluster.Client
	Runner Runner
	// Socket returns the path of the socket for a controller of this cluster on this machine.
	Socket func(ctx context.Context) (path string, err error)
	// SystemNamespace is the namespace of the controller's Lease and Pods. Empty means
	// controller.DefaultSystemNamespace. No other namespace is searched: any user could create
	// a Lease in their own namespace, and would then receive the questions.
	SystemNamespace string
	// Masker is that of the process.
	Masker   mask.Masker
	Commands shell.Builder
}

// Find finds a controller with the requested method. If wanted is "", it tries all Methods in their order.
// Choose lists the errors.
func (f Finder) Find(ctx context.Context, wanted Method) (debug.Transport, error) {
	return Choose(ctx, wanted, map[Method]FindFunc{Socket: f.socket, Exec: f.findLeader, Deckhouse: f.findDeckhouse})
}

func (f Finder) socket(ctx context.Context) (debug.Transport, error) {
	path, err := f.Socket(ctx)
	if err != nil {
		return nil, newAbsentError(Socket, err, err.Error())
	}
	socket := debug.Socket{Path: path}
	err = socket.Answers(ctx)
	var none *debug.NoControllerError
	if errors.As(err, &none) {
		return nil, newAbsentError(Socket, err, fmt.Sprintf("%s (%s)", none.Why, none.Path))
	}
	return socket, err
}

func newAbsentError(method Method, err error, why string) error {
	return &AbsentError{Method: method, Why: why, Err: err}
}

// findLeader finds the Pod of the leading controller.
func (f Finder) findLeader(ctx context.Context) (debug.Transport, error) {
	namespace := cmp.Or(f.SystemNamespace, controller.DefaultSystemNamespace)
	leads, err := controller.ReadLeader(ctx, f.Client, namespace)
	switch {
	case apierrors.IsForbidden(err):
		return nil, newAbsentError(Exec, err, fmt.Sprintf("can't read Lease %s/%s: you need permission to get leases in that namespace",
			namespace, controller.LeaseName))
	case err != nil:
		return nil, err
	case leads == nil:
		return nil, f.noLeader(namespace)
	}
	for _, name := range podsOf(leads) {
		pod, err := f.pod(ctx, leads.Namespace, name)
		switch {
		case apierrors.IsNotFound(err):
			continue
		case apierrors.IsForbidden(err):
			return nil, newAbsentError(Exec, err, fmt.Sprintf("can't read the leader Pod %s/%s: you need permission to get pods in that namespace",
				leads.Namespace, name))
		case err != nil:
			return nil, err
		case !isUp(pod):
			return nil, &AbsentError{
				Method: Exec,
				IsDown: true,
				Why: fmt.Sprintf("the leader Pod %s/%s is not running (%s)",
					leads.Namespace, name, pod.Status.Phase),
			}
		}
		c := containerOf(pod, "")
		return Controller{Runner: f.Runner, Container: c, Socket: socketOf(pod, c.Name), Masker: f.Masker}, nil
	}
	return nil, newAbsentError(Exec, nil, fmt.Sprintf("%s holds the Lease %s/%s but isn't a Pod in that namespace: it runs outside the cluster or has exited (last renewal %s)",
		leads.Holder, leads.Namespace, controller.LeaseName, leads.Renewed.UTC().Format(time.RFC3339)))
}

// noLeader returns the error if no controller leads. If the user named no namespace, it suggests
// the flag for that.
func (f Finder) noLeader(namespace string) error {
	err := &AbsentError{
		Method: Exec,
		Why:    fmt.Sprintf("no controller holds the Lease %s/%s", namespace, controller.LeaseName),
	}
	if f.SystemNamespace == "" {
		err.Advice = "If the controller was installed in another namespace, use --system-namespace"
	}
	return err
}

// socketOf returns the value of the flag --socket in a container, or "" if it isn't set.
func socketOf(pod *corev1.Pod, container string) string {
	for _, c := range pod.Spec.Containers {
		words := slices.Concat(c.Command, c.Args)
		for i, word := range words {
			value, found := strings.CutPrefix(word, "--socket=")
			if found && c.Name == container {
				return value
			}
			if word == "--socket" && i+1 < len(words) && c.Name == container {
				return words[i+1]
			}
		}
	}
	return ""
}

// podsOf returns the possible names of the leader's Pod: the Pod in the Lease, and the host
// name in the holder's identity.
func podsOf(l *controller.Leader) []string {
	var names []string
	if l.Pod != "" {
		names = append(names, l.Pod)
	}
	host, _, ok := strings.Cut(l.Holder, "_")
	if ok && host != "" && host != l.Pod {
		names = append(names, host)
	}
	return names
}

func (f Finder) pod(ctx context.Context, namespace, name string) (*corev1.Pod, error) {
	live, err := f.Client.Get(ctx, pods.Mapping(), namespace, name)
	if err != nil {
		return nil, err
	}
	return podOf(live)
}

func podOf(live *unstructured.Unstructured) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, pod); err != nil {
		return nil, fmt.Errorf("read Pod %s/%s: %w", live.GetNamespace(), live.GetName(), err)
	}
	return pod, nil
}

func isUp(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil
}

// containerOf returns the container of a Pod with a name. If the name is empty, it returns the
// default container.
func containerOf(pod *corev1.Pod, name string) Container {
	c := Container{Namespace: pod.Namespace, Pod: pod.Name, Name: name}
	if c.Name == "" {
		c.Name = pod.Annotations["kubectl.kubernetes.io/default-container"]
	}
	if c.Name == "" && len(pod.Spec.Containers) > 0 {
		c.Name = pod.Spec.Containers[0].Name
	}
	return c
}

// The names of Deckhouse in a cluster.
const (
	platformNamespace = "d8-system"
	platformContainer = "deckhouse"
	platformLabels    = "app=deckhouse"
	leaderLabel       = "leader" // "true" on the leading Pod; the Service deckhouse-leader selects it
)

// findDeckhouse finds the leading Pod of Deckhouse.
func (f Finder) findDeckhouse(ctx context.Context) (debug.Transport, error) {
	c, err := f.findPlatformLeader(ctx)
	if err != nil {
		return nil, err
	}
	return Platform{Runner: f.Runner, Container: *c, ReadLog: f.readPlatformLog, Masker: f.Masker, Commands: f.Commands}, nil
}

// readPlatformLog finds the leader again, because a former leader still has a log.
func (f Finder) readPlatformLog(
	ctx context.Context, log podlog.ControllerLog,
) (records []podlog.Record, end time.Time, err error) {
	c, err := f.findPlatformLeader(ctx)
	if err != nil {
		return nil, end, err
	}
	log.Source = podlog.Source{Namespace: c.Namespace, Pod: c.Pod, Container: c.Name}
	records, end, err = log.Read(ctx, f.Client)
	if apierrors.IsForbidden(err) {
		err = fmt.Errorf("can't read the log of %s: you need permission to get pods/log in namespace %s: %w",
			c, c.Namespace, err)
	}
	return records, end, err
}

func (f Finder) findPlatformLeader(ctx context.Context) (*Container, error) {
	all, err := pods.NewReader(f.Client).List(ctx, platformNamespace, platformLabels)
	switch {
	case apierrors.IsForbidden(err):
		return nil, newAbsentError(Deckhouse, err, fmt.Sprintf("can't list Pods in %s: you need permission to list pods in that namespace",
			platformNamespace))
	case err != nil:
		return nil, err
	case len(all) == 0:
		return nil, newAbsentError(Deckhouse, nil, "no Deckhouse Pods found in namespace "+platformNamespace)
	}
	for _, live := range all {
		pod, err := podOf(live)
		if err != nil {
			return nil, err
		}
		if pod.Labels[leaderLabel] == "true" && isUp(pod) {
			return new(containerOf(pod, platformContainer)), nil
		}
	}
	return nil, fmt.Errorf("none of the %d Deckhouse Pods in namespace %s is a running leader (label %s=true): wait for a Pod to take over",
		len(all), platformNamespace, leaderLabel)
}

// maxLeaseRenewalAge is the time without a renewal after which the holder of a Lease counts as ended.
const maxLeaseRenewalAge = time.Minute

// Unattended returns the evidence that no controller runs, or "". findErr is the error of a
// question. A user who merely lacks the permissions to find a controller gets "".
func (f Finder) Unattended(ctx context.Context, findErr error, now time.Time) string {
	if !IsAbsent(findErr) {
		return ""
	}
	var one *AbsentError
	_, err := f.findDeckhouse(ctx)
	if !errors.As(err, &one) || one.Err != nil {
		return ""
	}
	_, err = controller.ReadLeader(ctx, f.Client, cmp.Or(f.SystemNamespace, controller.DefaultSystemNamespace))
	if err != nil {
		return ""
	}
	leaders, err := controller.FindLeaders(ctx, f.Client)
	switch {
	case err != nil:
	case len(leaders) == 0:
		return "no controller is running: none responds or holds the Lease " + controller.LeaseName + ". The state may be out of date"
	case now.Sub(leaders[0].Renewed) > maxLeaseRenewalAge:
		return "no controller has been running since " + leaders[0].Renewed.UTC().Format(time.RFC3339) + ". The state may be out of date"
	}
	return ""
}
