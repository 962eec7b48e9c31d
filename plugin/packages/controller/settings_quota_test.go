package controller

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// crowd is a cache with the Applications of one namespace.
type crowd struct {
	client.Client
	all []api.Application
}

func (l crowd) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	if applications, ok := list.(*api.ApplicationList); ok {
		applications.Items = l.all
	}
	return nil
}

// sized returns an Application with settings of the given size in bytes. minute is the time
// of its creation. applied is the size of the settings in use, or 0.
func sized(name string, minute, size, applied int) api.Application {
	a := api.Application{ObjectMeta: metav1.ObjectMeta{
		Namespace: "demo", Name: name, Generation: 1, CreationTimestamp: metav1.NewTime(time.Unix(int64(minute)*60, 0)),
	}}
	a.Spec.Settings = &runtime.RawExtension{Raw: []byte(strings.Repeat("x", size))}
	if applied > 0 {
		a.Status.LastAppliedConfiguration = &runtime.RawExtension{Raw: []byte(strings.Repeat("x", applied))}
	}
	if applied == size {
		a.Status.Conditions = []metav1.Condition{{Type: status.ExternalConfigurationApplied, Status: metav1.ConditionTrue, ObservedGeneration: 1}}
	}
	return a
}

func TestRoomForSettings(t *testing.T) {
	const limit = 100
	for name, test := range map[string]struct {
		all []api.Application
		// admitted are the Applications that the webhook accepts. taken are those whose
		// settings the controller uses. Each is checked together with all others.
		admitted, taken string
	}{
		"all fit":                                       {[]api.Application{sized("a", 1, 50, 0), sized("b", 2, 50, 0)}, "a b", "a b"},
		"older applications first":                      {[]api.Application{sized("b", 2, 60, 0), sized("a", 1, 60, 0)}, "", "a"},
		"same age, sorted by name":                      {[]api.Application{sized("b", 1, 60, 0), sized("a", 1, 60, 0)}, "", "a"},
		"running applications first":                    {[]api.Application{sized("a", 1, 60, 0), sized("b", 2, 60, 60)}, "", "b"},
		"refused applications take no room":             {[]api.Application{sized("a", 1, 60, 0), sized("b", 2, 90, 0), sized("c", 3, 40, 0)}, "", "a c"},
		"a growing application keeps its previous room": {[]api.Application{sized("a", 1, 90, 50), sized("b", 2, 50, 50), sized("c", 3, 10, 0)}, "", "b"},
		"applications without settings always fit":      {[]api.Application{sized("a", 1, 200, 200), sized("b", 2, 0, 0)}, "b", "a b"},
		"a single application may exceed the limit":     {[]api.Application{sized("a", 1, 101, 0)}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			quota := &SettingsQuota{Limit: limit, reader: crowd{all: test.all}}
			var admitted, taken []string
			for i := range test.all {
				if quota.Admit(t.Context(), &test.all[i]) == nil {
					admitted = append(admitted, test.all[i].Name)
				}
				if quota.admit(t.Context(), &test.all[i]) == nil {
					taken = append(taken, test.all[i].Name)
				}
			}
			assert.ElementsMatch(t, strings.Fields(test.admitted), admitted, "webhook")
			assert.ElementsMatch(t, strings.Fields(test.taken), taken, "controller")
			require.NoError(t, (&SettingsQuota{reader: quota.reader}).Admit(t.Context(), &test.all[0]), "without a limit everything is admitted")
		})
	}
}

func TestRoomErrorReportsAllSizes(t *testing.T) {
	err := &QuotaError{Namespace: "demo", Settings: 1025, Others: 2 << 20, Limit: 2 << 20}
	assert.EqualError(t, err, "settings of 2 KiB exceed the limit: other Applications in namespace demo use 2048 KiB of 2048 KiB. Reduce the settings, or raise the controller's --settings-limit")
}

func TestAppliedSettingsAreRecognized(t *testing.T) {
	applied := map[string]any{"a": int64(1), "b": map[string]any{"c": "x", "d": "default"}, "l": []any{map[string]any{"n": "x", "m": "default"}}}
	for name, test := range map[string]struct {
		given map[string]any
		want  bool
	}{
		"none":                      {nil, true},
		"without defaults":          {map[string]any{"b": map[string]any{"c": "x"}, "l": []any{map[string]any{"n": "x"}}}, true},
		"another value":             {map[string]any{"a": int64(2)}, false},
		"another key":               {map[string]any{"z": nil}, false},
		"a longer list":             {map[string]any{"l": []any{map[string]any{"n": "x"}, map[string]any{}}}, false},
		"a map instead of a number": {map[string]any{"a": map[string]any{}}, false},
	} {
		assert.Equal(t, test.want, isPart(test.given, applied), name)
	}
}
