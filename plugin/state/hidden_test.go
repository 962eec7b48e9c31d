package state

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestAUserWithoutTheBodiesKnowsWhichEntriesHaveHiddenValues(t *testing.T) {
	t.Parallel()
	f := newFakeCluster(t).withNamespace()
	apply := func(name string, hidden ...object.Path) {
		s := begin(t, newStore(f), "m")
		s.Describe(RunInfo{FieldManager: "tazuna"})
		e := entry(t, "m//v1/Namespace/"+name, hashA)
		e.Hidden = hidden
		s.Applied(e)
		require.NoError(t, s.Save(t.Context(), true, Metadata{}))
		require.NoError(t, s.End(t.Context()))
	}
	read := func() (all []Secrecy) {
		rec, err := newStore(f).Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		for _, e := range rec.Entries {
			all = append(all, e.Secrecy)
		}
		return all
	}
	apply("a")
	apply("b", object.Path{"spec", "password"})
	assert.Equal(t, []Secrecy{HiddenKnown, HiddenKnown}, read())

	f.before = func(_, kind, name string) error {
		if kind == "Secret" {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "secrets"}, name, errors.New("no"))
		}
		return nil
	}
	assert.Equal(t, []Secrecy{HiddenKnown, HiddenUnread}, read())
	apply("c")
	assert.Equal(t, []Secrecy{HiddenKnown, HiddenUnread, HiddenKnown}, read(), "this user's apply keeps the list")

	// A released version writes its own last run, and leaves the list as it is.
	u := f.get("ConfigMap", "tazuna-state-m")
	annotations := u.GetAnnotations()
	annotations[AnnotationLastRun] = strings.Replace(annotations[AnnotationLastRun], `,"listsHidden":true`, "", 1)
	u.SetAnnotations(annotations)
	f.put(u.Object)
	assert.Equal(t, []Secrecy{HiddenUnknown, HiddenUnread, HiddenUnknown}, read())
	apply("c")
	assert.Equal(t, []Secrecy{HiddenUnknown, HiddenUnread, HiddenUnknown}, read(), "one entry is still unknown")
}
