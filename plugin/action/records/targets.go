package records

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// NewRequest returns the request for a manifest, from the flags, the file and the kubeconfig.
func (k *Lookup) NewRequest(use targeting.Use, manifest string) targeting.Request {
	q := k.request
	q.Use = use
	q.Manifest = manifest
	return q
}

func (k *Lookup) newSharedRequest() targeting.Request {
	source := k.Loaded.Source
	q := targeting.Request{
		Environment:         source.Environment,
		IsEnvironmentEmpty:  source.IsEnvironmentEmpty,
		Qualifier:           source.Qualifier,
		Context:             k.Client.Context().Context,
		RecordNamespace:     k.Store.RecordNamespace,
		File:                k.Loaded.File,
		HasContextNamespace: k.Client.HasNamespace(),
		Invocation:          newInvocation(k.Loader, k.Loaded),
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
func (k *Lookup) Find(ctx context.Context, q targeting.Request) (targeting.Target, *state.Record, error) {
	rec, err := k.findWithoutChoice(ctx, q)
	if err != nil {
		return targeting.Target{}, nil, err
	}
	candidates, err := k.listCandidates(ctx, q, rec)
	if err != nil {
		return targeting.Target{}, nil, err
	}
	q.HasAllRecords = rec == nil && k.canList(ctx, q.RecordNamespace)
	targets, err := targeting.Resolve(q, candidates)
	if err != nil {
		return targeting.Target{}, nil, &host.Error{Ending: host.Refused, Err: err}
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

// FormerFinder returns the record that the files of a target continue in place of a new record, or nil.
type FormerFinder func(t targeting.Target, missing *state.Record) (*state.Record, error)

// FindWithRenames is Find for files whose manifest or environment may have a new name.
func (k *Lookup) FindWithRenames(
	ctx context.Context, q targeting.Request, findFormer FormerFinder,
) (targeting.Target, *state.Record, error) {
	t, rec, err := k.Find(ctx, q)
	if err != nil {
		return t, nil, err
	}
	if rec.Exists {
		return t, rec, nil
	}
	former, err := findFormer(t, rec)
	if err != nil {
		return t, nil, err
	}
	if former == nil {
		return t, rec, nil
	}
	q.Former = new(former.Header())
	targets, err := targeting.Resolve(q, nil)
	if err != nil {
		return t, nil, err
	}
	return targets[0], former, nil
}

// FindAll returns the targets of a command that reads, and the headers of all records of the manifest.
func (k *Lookup) FindAll(ctx context.Context, q targeting.Request) ([]targeting.Target, []state.Header, error) {
	all, err := k.listCandidates(ctx, q, nil)
	if err != nil {
		return nil, nil, err
	}
	q.HasAllRecords = k.canList(ctx, q.RecordNamespace)
	targets, err := targeting.Resolve(q, all)
	return targets, all, err
}

// FindRecorded returns the addresses of those targets of FindAll that have a record.
func (k *Lookup) FindRecorded(ctx context.Context, q targeting.Request) ([]state.Address, error) {
	targets, all, err := k.FindAll(ctx, q)
	var found []state.Address
	for _, t := range targets {
		if slices.ContainsFunc(all, func(h state.Header) bool { return h.Address == t.Record }) {
			found = append(found, t.Record)
		}
	}
	return found, err
}

func (k *Lookup) canList(ctx context.Context, recordNamespace state.RecordNamespace) bool {
	_, err := k.ReaderAt(recordNamespace).List(ctx)
	return err == nil
}

// findWithoutChoice returns the record of a request if other records don't matter, or else nil. It saves
// an unchanged run the list of records.
func (k *Lookup) findWithoutChoice(ctx context.Context, q targeting.Request) (*state.Record, error) {
	if q.Environment != "" {
		return k.Reader.Find(ctx, q.Manifest, q.Environment)
	}
	first := k.Reader.FindFirst(ctx, q.Manifest)
	if first != nil && len(k.Store.Namespaces) == 0 && q.IsSettledBy(first.Header()) {
		return first, nil
	}
	return nil, nil
}

// listCandidates returns the records that a request may mean. only is the result of findWithoutChoice.
func (k *Lookup) listCandidates(ctx context.Context, q targeting.Request, only *state.Record) ([]state.Header, error) {
	if only != nil {
		return []state.Header{only.Header()}, nil
	}
	likely := cmp.Or(q.Namespace, q.ContextNamespace)
	switch {
	case q.Environment != "":
		likely = q.Environment
	case q.Qualifier != nil:
		likely = *q.Qualifier
	case len(q.File.Declared) > 0 && k.Reader.FindFirst(ctx, q.Manifest) == nil:
		likely = "" // only -e finds an environment
	}
	local, err := k.Reader.FindHeaders(ctx, q.Manifest, likely)
	if err != nil {
		return nil, err
	}
	if q.Use == targeting.Show || q.Qualifier != nil || k.Reader.FindFirst(ctx, q.Manifest) != nil {
		return local, nil
	}
	others, err := k.findEnvironmentsElsewhere(ctx, q, local)
	return append(local, others...), err
}

// ParseRequest returns the request for the argument of a state command. MANIFEST/ENVIRONMENT overrides -e, and
// MANIFEST/ is the record without an environment.
func (k *Lookup) ParseRequest(use targeting.Use, word string) targeting.Request {
	manifest, qualifier, hasQualifier := strings.Cut(word, "/")
	q := k.NewRequest(use, manifest)
	if hasQualifier && (qualifier == "" || qualifier != q.Environment) {
		q.Environment = ""
		q.Qualifier = &qualifier
	}
	return q
}

// FindByName returns the one record for the argument of a state command.
func (k *Lookup) FindByName(ctx context.Context, word string) (*state.Record, error) {
	_, rec, err := k.Find(ctx, k.ParseRequest(targeting.Single, word))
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
func (k *Lookup) CheckAssumed(t targeting.Target) error {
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
// targeting.IsMixed.
func (k *Lookup) FindOnlyNamespace(ctx context.Context, t targeting.Target, rec *state.Record) (string, error) {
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
	if targeting.IsMixed(rec, t.TypedNamespace, leftover) {
		return t.TypedNamespace, nil
	}
	return "", nil
}
