package records

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listing is the answer to a list of records.
type listing struct {
	headers []state.Header
	err     error
}

// listNonPreviews returns the declared environments that aren't previews.
func (k *Lookup) listNonPreviews() ([]config.Environment, error) {
	if len(k.Loaded.File.Declared) == 0 {
		return nil, nil
	}
	data, err := inputfile.ReadText(k.Loaded.Path)
	return config.LastingEnvironments(data), err
}

// findEnvironmentsElsewhere returns the records that the file's other environments have outside the
// namespace of the Lookup. A run with files only looks if the file names such a place: it prunes nothing
// without -e, and an unchanged run must stay cheap.
func (k *Lookup) findEnvironmentsElsewhere(
	ctx context.Context, q targeting.Request, local []state.Header,
) ([]state.Header, error) {
	declared := q.File.Declared
	hasRecordNamespace := func(e config.Environment) bool { return e.RecordNamespace != "" }
	if len(declared) == 0 || (q.Use == targeting.Build && !slices.ContainsFunc(declared, hasRecordNamespace)) {
		return nil, nil
	}
	all, err := k.ListOtherNamespaces(ctx, "")
	if apierrors.IsForbidden(err) {
		all, err = k.listDeclaredNamespaces(ctx, q.Manifest)
	}
	return slice.Filter(all, func(h state.Header) bool {
		_, isDeclared := config.FindEnvironment(declared, h.Qualifier)
		isLocal := slices.ContainsFunc(local, func(own state.Header) bool { return own.Qualifier == h.Qualifier })
		return h.Manifest == q.Manifest && isDeclared && !isLocal && !h.IsInstallation && !k.IsOfOtherProject(h)
	}), err
}

// listDeclaredNamespaces looks in the namespaces that the file names. If the user may not read the recordNamespace
// of an environment, that environment counts as recorded.
func (k *Lookup) listDeclaredNamespaces(ctx context.Context, manifest string) ([]state.Header, error) {
	environments, err := k.listNonPreviews()
	if err != nil {
		return nil, err
	}
	var all []state.Header
	for _, e := range environments {
		recordNamespace := state.NewRecordNamespace(cmp.Or(e.RecordNamespace, e.Namespace))
		if recordNamespace == k.Store.RecordNamespace {
			continue
		}
		found, err := k.ListOtherNamespaces(ctx, recordNamespace.String())
		switch {
		case err == nil:
			all = append(all, found...)
		case !apierrors.IsForbidden(err):
			return nil, err
		case e.RecordNamespace != "":
			all = append(all, state.Header{Address: state.Address{Manifest: manifest, Qualifier: e.Name, RecordNamespace: recordNamespace}})
		}
	}
	return all, nil
}

// ListOtherNamespaces is Store.ListOtherNamespaces, with one request for each namespace.
func (k *Lookup) ListOtherNamespaces(ctx context.Context, namespace string) ([]state.Header, error) {
	found, isListed := k.elsewhere[namespace]
	if !isListed {
		found.headers, found.err = k.Store.ListOtherNamespaces(ctx, namespace)
		k.elsewhere[namespace] = found
	}
	return found.headers, found.err
}

// IsOfOtherProject reports whether a record names another project than the tazuna.yaml.
func (k *Lookup) IsOfOtherProject(h state.Header) bool {
	return k.Loaded.File.DescribesProject && h.Project != "" && h.Project != k.Loaded.Project()
}

// ReaderAt returns the reader of the records in a namespace.
func (k *Lookup) ReaderAt(recordNamespace state.RecordNamespace) *state.Reader {
	if recordNamespace == k.Store.RecordNamespace {
		return k.Reader
	}
	if k.others[recordNamespace] == nil {
		k.others[recordNamespace] = k.Store.At(recordNamespace).NewReader()
	}
	return k.others[recordNamespace]
}
