package install

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
)

// ReadCurrent returns the options of the installation in a namespace, as far as its objects show them.
// It returns nil if the controller isn't installed.
func ReadCurrent(ctx context.Context, c *cluster.Client, namespace string) (*Options, error) {
	d, err := getDeployment(ctx, c, namespace)
	if d == nil {
		return nil, err
	}
	o := readDeployment(d)
	monitoring := func(kind string) schema.GroupKind { return schema.GroupKind{Group: MonitoringGroup, Kind: kind} }
	for _, part := range []struct {
		installed       *bool
		kind            schema.GroupKind
		namespace, name string
	}{
		{&o.CreateNamespace, kinds.Namespace, "", namespace},
		{&o.Rules, monitoring(KindRule), namespace, name},
		{&o.Monitor, monitoring(KindMonitor), namespace, name},
	} {
		found, err := get(ctx, c, part.kind, part.namespace, part.name)
		if err != nil {
			return nil, err
		}
		*part.installed = found != nil && found.GetLabels()["app.kubernetes.io/name"] == name
	}
	policy, err := get(ctx, c, kinds.ValidatingAdmissionPolicy, "", admission.PolicyHeritage)
	if err != nil {
		return nil, err
	}
	if policy != nil {
		o.Protect = true
		o.Operators = admission.ReadOperators(policy)
	}
	o.Rights, err = readRights(ctx, c)
	return &o, err
}

// ReadNamespaces returns Options.Namespaces of the installation in a namespace.
func ReadNamespaces(ctx context.Context, c *cluster.Client, namespace string) (_ []string, isInstalled bool, _ error) {
	d, err := getDeployment(ctx, c, namespace)
	if d == nil {
		return nil, false, err
	}
	return readDeployment(d).Namespaces, true, nil
}

// getDeployment returns nil if the controller isn't installed.
func getDeployment(ctx context.Context, c *cluster.Client, namespace string) (*appsv1.Deployment, error) {
	live, err := get(ctx, c, kinds.Deployment, namespace, name)
	if live == nil {
		return nil, err
	}
	var d appsv1.Deployment
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &d); err != nil {
		return nil, fmt.Errorf("read Deployment %s/%s: %w", namespace, name, err)
	}
	return &d, nil
}

// AssignsUsers reports whether the cluster chooses the user of each Pod, as OpenShift does. Such a
// cluster refuses a Pod that names a user outside the range of its namespace.
func AssignsUsers(ctx context.Context, c *cluster.Client) (bool, error) {
	served, unreadable, err := c.ListServed(ctx)
	return slices.ContainsFunc(append(served, unreadable...), func(api string) bool {
		group, _, _ := strings.Cut(api, "/")
		return group == "security.openshift.io"
	}), err
}

func readDeployment(d *appsv1.Deployment) Options {
	pod := d.Spec.Template
	o := Options{Namespace: d.Namespace, Replicas: int(*d.Spec.Replicas), Annotations: maps.Clone(pod.Annotations)}
	maps.DeleteFunc(o.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, "kubectl.kubernetes.io/") })
	o.FixedUser = pod.Spec.SecurityContext != nil && pod.Spec.SecurityContext.RunAsUser != nil
	for _, s := range pod.Spec.ImagePullSecrets {
		o.PullSecrets = append(o.PullSecrets, s.Name)
	}
	at := max(slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == containerName
	}), 0)
	container := pod.Spec.Containers[at]
	o.Image = container.Image
	o.Requests = toTexts(container.Resources.Requests)
	o.Limits = toTexts(container.Resources.Limits)
	always := args(o)
	for _, arg := range container.Args {
		flag, value, _ := strings.Cut(arg, "=")
		switch {
		case flag == "--namespaces":
			o.Namespaces = append(o.Namespaces, value)
		case flag == "--platform-version":
			o.PlatformVersion = value
		case slices.Contains([]string{"--webhook-service", "--webhook-bind-address"}, flag):
			o.Webhook = true
		case !slices.Contains(always, any(arg)):
			o.Args = append(o.Args, arg)
		}
	}
	return o
}

func toTexts(resources corev1.ResourceList) map[string]string {
	out := map[string]string{}
	for key, amount := range resources {
		out[string(key)] = amount.String()
	}
	return out
}

// ReadRights returns Options.Rights of the installation in a namespace.
func ReadRights(ctx context.Context, c *cluster.Client, namespace string) (_ Rights, isInstalled bool, _ error) {
	d, err := getDeployment(ctx, c, namespace)
	if d == nil {
		return "", false, err
	}
	rights, err := readRights(ctx, c)
	return rights, true, err
}

// readRights finds the value of --rbac by the objects that only it creates.
func readRights(ctx context.Context, c *cluster.Client) (Rights, error) {
	for _, sign := range []struct {
		rights     Rights
		kind, name string
	}{{RightsCommon, "ClusterRole", nameCommon}, {RightsMinimal, "ClusterRole", nameMinimal}, {RightsAll, "ClusterRoleBinding", name}} {
		found, err := get(ctx, c, schema.GroupKind{Group: "rbac.authorization.k8s.io", Kind: sign.kind}, "", sign.name)
		if err != nil {
			return sign.rights, err
		}
		if found != nil {
			return sign.rights, nil
		}
	}
	return RightsNone, nil
}

// get returns nil if the object or its kind doesn't exist.
func get(
	ctx context.Context, c *cluster.Client, kind schema.GroupKind, namespace, name string,
) (*unstructured.Unstructured, error) {
	var live *unstructured.Unstructured
	m, err := c.Mapping(ctx, kind, "v1")
	if err == nil {
		live, err = c.Get(ctx, m, namespace, name)
	}
	var none *cluster.ErrNoKind
	if err != nil && !apierrors.IsNotFound(err) && !errors.As(err, &none) {
		return nil, fmt.Errorf("get %s %s: %w", kind.Kind, name, err)
	}
	return live, nil
}

// Resets returns the settings of the current installation that the next one loses because their flags
// aren't given, as these flags. It shows no values of annotations and arguments, which may be secret.
func Resets(current, next Options, isGiven func(flag string) bool) []string {
	if strings.HasPrefix(current.Image, imageRepository+":") {
		current.Image = next.Image // that is the upgrade
	}
	if !next.Protect {
		current.Operators = nil // the flag would be refused
	}
	before := current.flags()
	after := next.flags()
	var out []string
	for _, flag := range slices.Sorted(maps.Keys(before)) {
		if before[flag] != after[flag] && !isGiven(flag) {
			out = append(out, "--"+flag+"="+before[flag])
		}
	}
	if len(current.Args) > 0 && len(next.Args) == 0 {
		out = append(out, "the arguments after --")
	}
	return out
}

func (o Options) flags() map[string]string {
	pairs := func(m map[string]string, show func(string) string) string {
		var all []string
		for _, key := range slices.Sorted(maps.Keys(m)) {
			all = append(all, key+"="+show(m[key]))
		}
		return strings.Join(all, ",")
	}
	plain := func(v string) string { return v }
	hidden := func(string) string { return "…" }
	return map[string]string{
		"image": o.Image, "image-pull-secret": strings.Join(o.PullSecrets, ","), "replicas": strconv.Itoa(o.Replicas),
		"requests": pairs(o.Requests, plain), "limits": pairs(o.Limits, plain), "pod-annotation": pairs(o.Annotations, hidden),
		"namespaces": strings.Join(o.Namespaces, ","), "rbac": string(o.Rights), "platform-version": o.PlatformVersion,
		"webhook": strconv.FormatBool(o.Webhook), "protect": strconv.FormatBool(o.Protect), "trusted-operator": o.Operators.String(),
		"fixed-user": strconv.FormatBool(o.FixedUser), "create-namespace": strconv.FormatBool(o.CreateNamespace),
		"prometheus": strconv.FormatBool(o.Rules || o.Monitor),
	}
}
