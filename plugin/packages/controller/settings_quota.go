package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// DefaultSettingsLimit is the default limit for the settings of a namespace, in bytes. The
// controller keeps several copies of them, and each needs more memory than its text.
const DefaultSettingsLimit = 2 << 20

// SettingsQuota limits the total size of the settings of all Applications in a namespace. Otherwise
// a user with write access to one namespace could fill the memory of the controller, which
// serves all namespaces.
type SettingsQuota struct {
	// Limit is the maximum total size of spec.settings as JSON, in bytes. 0 means no limit.
	Limit int64

	reader client.Reader // reads from the cache; set before the controller starts
}

// QuotaError means that the settings of an Application exceed the limit of its namespace.
type QuotaError struct {
	Namespace string
	// Settings is the size of the Application's own settings. Others is the size of the
	// settings that take precedence.
	Settings, Others, Limit int64
}

// Error names the sizes and what to do.
func (e *QuotaError) Error() string {
	return fmt.Sprintf("settings of %s exceed the limit: other Applications in namespace %s use %s of %s. Reduce the settings, or raise the controller's --settings-limit",
		toKiB(e.Settings), e.Namespace, toKiB(e.Others), toKiB(e.Limit))
}

// toKiB rounds up, so that a size over the limit never looks equal to it.
func toKiB(bytes int64) string { return fmt.Sprintf("%d KiB", (bytes+1<<10-1)>>10) }

// Admit checks whether an Application may be stored with its settings. All other
// Applications of the namespace count.
func (r *SettingsQuota) Admit(ctx context.Context, app *api.Application) error {
	others, err := r.listOthers(ctx, app)
	if err != nil {
		return err
	}
	var sum int64
	for _, other := range others {
		sum += settingsSize(other)
	}
	return r.checkSize(app, sum)
}

// admit checks whether the controller may use the settings of a stored Application. Settings
// in use take precedence, then those of older Applications.
func (r *SettingsQuota) admit(ctx context.Context, app *api.Application) error {
	if isTaken(app) {
		return nil
	}
	others, err := r.listOthers(ctx, app)
	if err != nil {
		return err
	}
	return r.checkSize(app, sumPrecedingBytes(app, others, r.Limit))
}

func (r *SettingsQuota) checkSize(app *api.Application, others int64) error {
	size := settingsSize(app)
	if r.Limit > 0 && size > 0 && size+others > r.Limit {
		return &QuotaError{Namespace: app.Namespace, Settings: size, Others: others, Limit: r.Limit}
	}
	return nil
}

// listOthers lists the other Applications of a namespace. The result points into the cache:
// don't change it.
func (r *SettingsQuota) listOthers(ctx context.Context, app *api.Application) ([]*api.Application, error) {
	if r.Limit <= 0 || r.reader == nil || settingsSize(app) == 0 {
		return nil, nil
	}
	list := &api.ApplicationList{}
	if err := r.reader.List(ctx, list, client.InNamespace(app.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the Applications of namespace %s: %w", app.Namespace, err)
	}
	var others []*api.Application
	for i := range list.Items {
		other := &list.Items[i]
		if other.Name != app.Name && other.DeletionTimestamp.IsZero() {
			others = append(others, other)
		}
	}
	return others, nil
}

// sumPrecedingBytes returns the total size of the settings that take precedence over an Application:
// those in use, then the new settings of older Applications.
func sumPrecedingBytes(app *api.Application, others []*api.Application, limit int64) int64 {
	var sum int64
	var waiting []*api.Application
	for _, other := range others {
		if isTaken(other) {
			sum += settingsSize(other)
			continue
		}
		sum += appliedSize(other)
		if compareAge(other, app) < 0 {
			waiting = append(waiting, other)
		}
	}
	slices.SortFunc(waiting, compareAge)
	for _, other := range waiting {
		more := settingsSize(other) - appliedSize(other)
		if more > 0 && sum+more <= limit {
			sum += more // a larger one is refused itself
		}
	}
	return sum
}

// isTaken reports whether the current settings of an Application are applied.
func isTaken(app *api.Application) bool {
	c := apimeta.FindStatusCondition(app.Status.Conditions, status.ExternalConfigurationApplied)
	return c != nil && c.Status == "True" && c.ObservedGeneration == app.Generation
}

func compareAge(a, b *api.Application) int {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
}

func settingsSize(app *api.Application) int64 {
	if app.Spec.Settings == nil {
		return 0
	}
	return int64(len(app.Spec.Settings.Raw))
}

// appliedSize is the size of the settings in use.
func appliedSize(app *api.Application) int64 {
	if app.Status.LastAppliedConfiguration == nil {
		return 0
	}
	return int64(len(app.Status.LastAppliedConfiguration.Raw))
}

// isPart reports whether applied contains all the given settings. The applied ones also
// have defaults.
func isPart(given, applied any) bool {
	switch g := given.(type) {
	case map[string]any:
		a, ok := applied.(map[string]any)
		for key, value := range g {
			other, there := a[key]
			ok = ok && there && isPart(value, other)
		}
		return ok
	case []any:
		a, ok := applied.([]any)
		if !ok || len(a) != len(g) {
			return false
		}
		for i := range g {
			if !isPart(g[i], a[i]) {
				return false
			}
		}
		return true
	}
	return object.Equal(given, applied)
}
