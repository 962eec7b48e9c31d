package records

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// chooseHome returns the namespace of the records: that of the flag, of the environment or of the file.
func chooseHome(loader *input.Loader, l *input.Loaded) (state.Home, error) {
	name := loader.RecordNamespace
	switch {
	case l.File.IsBuiltIn: // the packages controller has cluster-scoped objects
		return "", nil
	case name != "" && len(validation.IsDNS1123Label(name)) > 0:
		return "", fmt.Errorf("--record-namespace: wanted the name of a namespace, found %q", name)
	}
	return state.NewHome(cmp.Or(name, l.File.Environment.RecordNamespace, l.File.Tazuna.Spec.RecordNamespace)), nil
}

// FindElsewhere looks for a record in the other place: the default namespace of records, or else the
// namespace of its objects. If that is "", it uses the context's. It returns nil if the user may not look.
func (k *Lookup) FindElsewhere(ctx context.Context, at state.Address, namespace string) (*state.Record, error) {
	var home state.Home
	current, _ := k.Client.Namespace()
	if k.Store.Home == "" {
		home = state.NewHome(cmp.Or(namespace, current))
	}
	if home == k.Store.Home {
		return nil, nil
	}
	headers, err := k.ReaderAt(home).List(ctx)
	for _, h := range headers {
		if h.Manifest != at.Manifest || (h.Qualifier != at.Qualifier && h.Qualifier != "" && at.Qualifier != "") {
			continue
		}
		rec, readErr := k.ReaderAt(home).Read(ctx, h.Address)
		// Another team may use the same name for objects in its own namespace.
		if readErr == nil && rec.Exists && (home != "" || slices.Contains(rec.Namespaces(), k.Store.Home.String())) {
			return rec, nil
		}
		if err == nil {
			err = readErr
		}
	}
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	return nil, err
}

// RefuseIfElsewhere refuses a missing record that FindElsewhere finds.
func (k *Lookup) RefuseIfElsewhere(ctx context.Context, rec *state.Record, namespace string) error {
	if rec.Exists {
		return nil
	}
	other, err := k.FindElsewhere(ctx, rec.Address(), namespace)
	if other == nil {
		return err
	}
	return host.Refuse("the record of manifest %s is in namespace %s: use --record-namespace %[2]s\nto move it to namespace %s, run: %s",
		other.Address(), other.Home, k.Store.Home, k.Describe(ctx, other.Address()).MoveCommand(k.Store.Home))
}
