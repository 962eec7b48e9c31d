package records

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// NewRequest returns the request for a manifest, from the flags, the file and the kubeconfig.
func (k *Lookup) NewRequest(use target.Use, manifest string) target.Request {
	source := k.Loaded.Source
	q := target.Request{
		Use:                use,
		Manifest:           manifest,
		Environment:        source.Environment,
		IsEnvironmentEmpty: source.IsEnvironmentEmpty,
		Qualifier:          source.Qualifier,
		Context:            k.Client.Context().Context,
		Home:               k.Store.Home,
		File:               k.Loaded.File,
	}
	q.ContextNamespace, _ = k.Client.Namespace()
	if !k.Loaded.File.IsBuiltIn {
		q.Namespace = k.Loader.TypedNamespace
	}
	return q
}

// ReadAhead prepares Find for many manifests.
func (k *Lookup) ReadAhead(ctx context.Context, manifests []string) {
	k.Reader.ReadAhead(ctx, manifests, k.Loaded.Source.Environment)
}

// Find returns the one target of a request, and its record. The record may not exist.
func (k *Lookup) Find(ctx context.Context, q target.Request) (target.Target, *state.Record, error) {
	rec, err := k.findWithoutChoice(ctx, q)
	if err != nil {
		return target.Target{}, nil, err
	}
	candidates, err := k.ListCandidates(ctx, q, rec)
	if err != nil {
		return target.Target{}, nil, err
	}
	targets, err := target.Resolve(q, candidates)
	if err != nil {
		return target.Target{}, nil, &host.Error{Ending: host.Refused, Err: err}
	}
	t := targets[0]
	if rec == nil || rec.Qualifier != t.Qualifier {
		rec, err = k.Reader.Find(ctx, t.Manifest, t.Qualifier)
		if err != nil {
			return t, nil, err
		}
	}
	if t.IsInstallation {
		return t, rec, nil
	}
	return t, rec, k.CheckGuards(ctx, rec.Address())
}

// findWithoutChoice returns the record of a request if other records don't matter, or else nil. It saves
// an unchanged run the list of records.
func (k *Lookup) findWithoutChoice(ctx context.Context, q target.Request) (*state.Record, error) {
	if q.Environment != "" {
		return k.Reader.Find(ctx, q.Manifest, q.Environment)
	}
	first := k.Reader.FindFirst(ctx, q.Manifest)
	if first != nil && len(k.Store.Namespaces) == 0 && q.IsSettledBy(first.Header()) {
		return first, nil
	}
	return nil, nil
}

// ListCandidates returns the records that a request may mean. only is the result of findWithoutChoice.
func (k *Lookup) ListCandidates(ctx context.Context, q target.Request, only *state.Record) ([]state.Header, error) {
	if only != nil {
		return []state.Header{only.Header()}, nil
	}
	likely := cmp.Or(q.Namespace, q.ContextNamespace)
	if q.Qualifier != nil {
		likely = *q.Qualifier
	} else if len(q.File.Declared) > 0 && k.Reader.FindFirst(ctx, q.Manifest) == nil {
		likely = "" // only -e finds an environment
	}
	local, err := k.Reader.FindHeaders(ctx, q.Manifest, likely)
	if err != nil {
		return nil, err
	}
	if q.Use == target.Show || q.Qualifier != nil || k.Reader.FindFirst(ctx, q.Manifest) != nil {
		return local, nil
	}
	others, err := k.findEnvironmentsElsewhere(ctx, q, local)
	return append(local, others...), err
}

// FindByName returns the record for the argument of a state command. MANIFEST/ENVIRONMENT overrides -e, and
// MANIFEST/ is the record without an environment.
func (k *Lookup) FindByName(ctx context.Context, use target.Use, word string) (*state.Record, error) {
	manifest, qualifier, hasQualifier := strings.Cut(word, "/")
	q := k.NewRequest(use, manifest)
	if hasQualifier && (qualifier == "" || qualifier != q.Environment) {
		q.Environment = ""
		q.Qualifier = &qualifier
	}
	_, rec, err := k.Find(ctx, q)
	return rec, err
}

// FindDestination returns the record that another one is going to be renamed to.
func (k *Lookup) FindDestination(ctx context.Context, manifest, environment string) (*state.Record, error) {
	rec, err := k.Reader.Find(ctx, manifest, environment)
	if err != nil {
		return nil, err
	}
	return rec, k.CheckGuards(ctx, rec.Address())
}

// CheckAssumed refuses files without -e in another context or namespace than their record's environment has.
func (k *Lookup) CheckAssumed(t target.Target) error {
	l, err := k.LoadEnvironment(t.Qualifier)
	if err != nil {
		return err
	}
	var wanted host.Defaults
	if l != nil {
		wanted = l.Defaults()
	}
	current, _ := k.Client.Namespace()
	const text = "manifest %s is recorded for environment %s, which has the %s %s, but this run has %s: use -e to choose an environment"
	if wanted.Context != "" && wanted.Context != t.Context {
		return host.Refuse(text, t.Manifest, t.Qualifier, "context", wanted.Context, t.Context)
	}
	namespace := cmp.Or(wanted.Namespace, t.FormerNamespace)
	if namespace != "" && namespace != current {
		return host.Refuse(text, t.Manifest, t.Qualifier, "namespace", namespace, current)
	}
	return nil
}

// FindOnlyNamespace returns the namespace of -n if it selects only a part of a record, or else "". See
// target.IsMixed.
func (k *Lookup) FindOnlyNamespace(ctx context.Context, t target.Target, rec *state.Record) (string, error) {
	used := rec.Namespaces()
	if !t.IsInstallation || len(used) < 2 || !slices.Contains(used, t.TypedNamespace) {
		return "", nil
	}
	var leftover sets.Set[object.Ref]
	past, err := k.ReadHistory(ctx, rec)
	switch {
	case err == nil:
		for _, r := range past.ListStarted() {
			if r.FilesDigest != "" && r.RollbackTo == 0 {
				leftover = sets.New(r.Leftover...)
			}
		}
	case !apierrors.IsForbidden(err) && !errors.Is(err, history.ErrDamaged):
		return "", err
	}
	if target.IsMixed(rec, t.TypedNamespace, leftover) {
		return t.TypedNamespace, nil
	}
	return "", nil
}
