package helmrecords

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// maxUnsettledRevisions limits the failed revisions that a record reads.
const maxUnsettledRevisions = 10

type builtRecord struct {
	record  *state.Record
	secrets *mask.Secrets
}

// buildRecord converts the revisions of a release that may be live.
func (s *Source) buildRecord(ctx context.Context, headers []storage.Header) (builtRecord, error) {
	newest := headers[len(headers)-1]
	var releases []storage.Release
	for _, h := range listUnsettled(headers) {
		release, err := s.readRevision(ctx, h)
		if err != nil {
			return builtRecord{}, err
		}
		releases = append(releases, release)
	}
	objects, unwritten, err := s.chooseObjects(ctx, releases, findLastGood(headers))
	if err != nil {
		return builtRecord{}, err
	}

	// A comparison masks the other secret values, so only Secrets need hashes in their bodies.
	secrets := s.findSecrets(releases)
	entries, err := toEntries(newest.Name, objects, mask.Hasher{Key: s.hashKey})
	if err != nil {
		return builtRecord{}, err
	}
	for i, e := range entries {
		if unwritten[e.Key.Ref()] {
			entries[i].ContentHash = ""
		}
	}
	return builtRecord{newRecord(newest, releases[0], entries), secrets}, nil
}

// listUnsettled returns the last good revision and the later ones, the newest first.
func listUnsettled(headers []storage.Header) (all []storage.Header) {
	for _, h := range slices.Backward(headers) {
		if h.HasSucceeded() {
			return append(all, h)
		}
		if len(all) < maxUnsettledRevisions {
			all = append(all, h)
		}
	}
	return all
}

// findLastGood returns the last revision that succeeded, or 0.
func findLastGood(headers []storage.Header) int {
	for _, h := range slices.Backward(headers) {
		if h.HasSucceeded() {
			return h.Revision
		}
	}
	return 0
}

func newRecord(h storage.Header, release storage.Release, entries []state.Entry) *state.Record {
	rec := state.RecordOf(h.Name, entries)
	rec.Qualifier = h.Namespace
	rec.DefaultNamespace = h.Namespace
	rec.FieldManager = helm.Owner
	rec.IsOfHelm = true
	rec.Renderings = []state.Rendering{{Release: h.Name, Chart: release.Chart.Name, Version: release.Chart.Version}}
	rec.LastRun = describeRun(h, release)
	return rec
}

func describeRun(h storage.Header, release storage.Release) state.Run {
	run := state.Run{Operation: "helm", Time: release.Time, Result: state.ResultFailed}
	run.Revision = h.Revision
	switch {
	case h.HasSucceeded():
		run.Result = state.ResultDone
	case h.IsPending():
		run.Result = state.ResultRunning
	}
	return run
}

// findSecrets returns the values with secret names, and those of the Secrets among the objects and hooks.
func (s *Source) findSecrets(releases []storage.Release) *mask.Secrets {
	var values []string
	var bodies []map[string]any
	for _, r := range releases {
		values = slices.Concat(values, mask.FindInFlags(r.Values), mask.FindInFlags(r.Defaults))
		for _, o := range slices.Concat(r.Objects, r.Hooks) {
			bodies = append(bodies, o.Body)
		}
	}
	return s.Host.Masker(false).With(bodies...).Secrets.With(mask.NewSecrets(values...))
}

// placeObjects gives objects their namespaces. Of two objects with one name, the later one stays.
func (s *Source) placeObjects(ctx context.Context, namespace string, rendered []object.Object) ([]object.Object, error) {
	placed := map[object.Ref]object.Object{}
	for _, o := range rendered {
		m, err := inventory.Resolve(ctx, s.Client, state.KeyOf("", o))
		isClusterScoped := err == nil && !m.Namespaced // the status of the object reports the error
		o.Unstructured().SetNamespace(cmp.Or(o.Namespace(), namespace))
		if isClusterScoped {
			o.Unstructured().SetNamespace("")
		}
		placed[o.Ref()] = o
	}
	return slices.Collect(maps.Values(placed)), ctx.Err()
}

// toEntries returns sorted entries, whose bodies have hashes for the secret values of the hasher.
func toEntries(release string, objects []object.Object, hasher mask.Hasher) ([]state.Entry, error) {
	entries := make([]state.Entry, len(objects))
	for i, o := range objects {
		body, err := hasher.Keyed(o.Body)
		if err != nil {
			return nil, err
		}
		hash, err := hasher.Content(o.Body)
		if err != nil {
			return nil, err
		}
		entries[i] = state.Entry{Key: state.KeyOf(release, o), ContentHash: hash, Body: body, Hidden: hasher.Hidden(o.Body)}
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return state.CompareKeys(a.Key, b.Key) })
	return entries, nil
}
