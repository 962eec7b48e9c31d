package state

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// labelPolicy refuses new objects without the label team.
type labelPolicy struct{ Client }

func (p labelPolicy) Create(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions,
) (*unstructured.Unstructured, error) {
	if object.Field(body, "metadata", "labels", "team") == nil {
		return nil, apierrors.NewForbidden(resource(m), "", errors.New("every object must name its team"))
	}
	return p.Client.Create(ctx, m, body, o)
}

func TestUnreadableRecordIsFoundUnderAPolicyThatDemandsLabels(t *testing.T) {
	for name, c := range map[string]struct{ recorded, inFile Labels }{
		"labels of the first record": {recorded: Labels{"team": "shop"}},
		"labels of the file":         {inFile: Labels{"team": "shop"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeCluster(t).withNamespace()
			admin := newStore(f).WithLabels(c.recorded)
			for _, environment := range []string{"prod", "staging"} {
				key := Key{Manifest: "m", Version: "v1", Kind: "ConfigMap", Namespace: environment, Name: "a"}
				saveEntries(t, admin, find(t, admin, "m", environment), Entry{Key: key})
			}
			f.before = func(verb, _, name string) error {
				if verb == "list" || (verb == "get" && name == StateName("m-staging")) {
					return apierrors.NewForbidden(resource(configMaps()), name, errors.New("no right"))
				}
				return nil
			}
			user := &Store{Client: labelPolicy{f}, FileLabels: c.inFile}
			headers, err := user.NewReader().FindHeaders(t.Context(), "m", "staging")
			require.NoError(t, err)
			require.Len(t, headers, 2)
			assert.Equal(t, "m-staging", headers[1].Name())
		})
	}
}
