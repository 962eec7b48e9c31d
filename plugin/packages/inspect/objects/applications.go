package objects

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Applications reads the Applications of a cluster.
type Applications struct {
	Client  *cluster.Client
	mapping cluster.Mapping
	// dev replaces the Applications of the cluster, unless it is nil.
	dev *devInstance
}

// UnknownError reports that the cluster doesn't have the application. Others is a hint with similar
// names, or "".
type UnknownError struct{ Name, Others string }

func (e *UnknownError) Error() string {
	return fmt.Sprintf("application %q not found%s", e.Name, e.Others)
}

// Find discovers how the cluster serves Applications.
func Find(ctx context.Context, client *cluster.Client, commands shell.Builder) (*Applications, error) {
	m, err := client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindApplication,
	}, api.GroupVersion().Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) {
		return nil, fmt.Errorf("this cluster has no CustomResourceDefinition for Applications: "+
			`start a local controller with "%s", or install one with "%s"`,
			commands.Plugin("packages", "controller"), commands.Plugin("packages", "install"))
	}
	return &Applications{Client: client, mapping: m}, err
}

// List returns the Applications of a namespace, or of all namespaces if it is empty.
func (a *Applications) List(ctx context.Context, namespace string) ([]*api.Application, error) {
	if a.IsDev() {
		return []*api.Application{a.dev.app}, nil
	}
	found, err := a.Client.List(ctx, a.mapping, cluster.ListOptions{Namespace: namespace})
	if err != nil {
		return nil, err
	}
	all := make([]*api.Application, len(found))
	for i, u := range found {
		all[i], err = applicationOf(u)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Get returns the application NAMESPACE.INSTANCE. If it doesn't exist, the error is an *UnknownError.
func (a *Applications) Get(ctx context.Context, name string) (*api.Application, error) {
	if a.IsDev() {
		return a.dev.app, nil
	}
	namespace, instance, _ := api.SplitInstanceName(name)
	u, err := a.Client.Get(ctx, a.mapping, namespace, instance)
	if apierrors.IsNotFound(err) {
		return nil, &UnknownError{name, a.others(ctx, instance)}
	}
	if err != nil {
		return nil, err
	}
	return applicationOf(u)
}

// others returns a hint with similar names. It returns "" if the Applications can't be
// listed.
func (a *Applications) others(ctx context.Context, instance string) string {
	all, err := a.List(ctx, "")
	if err != nil || len(all) == 0 {
		return ""
	}
	i := slices.IndexFunc(all, func(other *api.Application) bool { return other.Name == instance })
	if i >= 0 {
		return fmt.Sprintf("; it exists in namespace %s: use -n %[1]s, or the name %[1]s.%s",
			all[i].Namespace, instance)
	}
	var near, names []string
	for _, other := range all {
		name := api.InstanceName(other.Namespace, other.Name)
		names = append(names, name)
		if strings.Contains(other.Name, instance) || strings.Contains(instance, other.Name) {
			near = append(near, name)
		}
	}
	if len(near) > 0 {
		names = near
	}
	slices.Sort(names)
	return "; known applications include " + strings.Join(names[:min(5, len(names))], ", ")
}

func applicationOf(u *unstructured.Unstructured) (*api.Application, error) {
	app := &api.Application{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, app); err != nil {
		return nil, fmt.Errorf("application %s: %w", api.InstanceName(u.GetNamespace(), u.GetName()), err)
	}
	return app, nil
}

// Events returns the events about an application and its objects, with the latest event
// at the end.
func (a *Applications) Events(
	ctx context.Context, app *api.Application, masker mask.Masker,
) ([]report.EventLine, error) {
	m, err := a.Client.Mapping(ctx, kinds.Event, "v1")
	if err != nil {
		return nil, err
	}
	found, err := a.Client.List(ctx, m, cluster.ListOptions{Namespace: app.Namespace})
	if err != nil {
		return nil, err
	}
	all, err := a.List(ctx, app.Namespace) // to recognise events of applications with a similar name
	if err != nil {
		return nil, err
	}
	bodies := make([]map[string]any, len(found))
	for i, u := range found {
		bodies[i] = u.Object
	}
	lines := overview.Events(bodies, app, all)
	if len(lines) == 0 {
		return nil, nil
	}
	// A user who may not read Secrets can still read the events, so a forbidden error
	// is ignored.
	secrets, err := a.secrets(ctx, app)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("find the secrets to mask in events: %w", err)
	}
	scrub := masker.Scrubber(secrets...)
	for i := range lines {
		lines[i].Message = scrub(lines[i].Message)
	}
	return lines, nil
}
