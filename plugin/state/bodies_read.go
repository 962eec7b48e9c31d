package state

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// bodiesDataKey is the data key with the bodies.
const bodiesDataKey = "record"

// bodyPart is one Secret with bodies, as it was last read or written.
type bodyPart struct {
	live   *unstructured.Unstructured
	packed []byte
}

// storedBodies is the content of all Secrets with bodies.
type storedBodies struct {
	parts   []bodyPart
	entries []bodyEntry
}

// covers reports whether the bodies have the content hash of every applied entry.
func (b storedBodies) covers(entries []Entry) bool {
	hashes := sets.New("")
	for _, e := range b.entries {
		hashes.Insert(e.ContentHash)
	}
	return !slices.ContainsFunc(entries, func(e Entry) bool { return !hashes.Has(e.ContentHash) })
}

// selectEntries returns the entries that name an environment as their owner.
func (b storedBodies) selectEntries(qualifier string) (own []bodyEntry) {
	for _, e := range b.entries {
		if e.Owner != nil && *e.Owner == qualifier {
			own = append(own, e)
		}
	}
	return own
}

// selectRenderings returns the renderings of an environment. Format 3 stored no owner, so the
// namespace of the release decides. Each run of that format overwrote the rendering. It is therefore only
// reliable if this environment made the last run, which wroteLast says.
func (b storedBodies) selectRenderings(qualifier string, g *group, wroteLast bool) (own []Rendering) {
	if len(b.parts) == 0 {
		return nil
	}
	for _, r := range renderings(b.parts[0].live) {
		switch {
		case r.Owner != nil && *r.Owner == qualifier:
			own = append(own, r.Rendering)
		case r.Owner == nil && !g.isOfOthers(r.Namespace, qualifier):
			r.IsBorrowed = r.IsBorrowed || !wroteLast
			own = append(own, r.Rendering)
		}
	}
	return own
}

// readBodies adds the bodies to a record. A record is usable without them, so a failed read isn't returned.
// The record gets a note instead, and BodiesKnown, BodiesLost and BodiesErr say what happened.
func (s *Store) readBodies(ctx context.Context, rec *Record) storedBodies {
	parts, found, err := s.fetchBodies(ctx, rec.Manifest)
	bodies := storedBodies{parts, found}
	rec.fill(found, s.LazyBodies) // also after an error: some parts may have been read
	rec.BodiesKnown = err == nil
	if err == nil {
		for _, part := range parts {
			rec.bodiesVersion += part.live.GetResourceVersion() + " "
		}
		return bodies
	}
	why := err.Error()
	switch {
	case apierrors.IsNotFound(err) && !rec.hasAppliedObjects():
		return bodies // nothing was applied yet, so no body is missing
	case apierrors.IsNotFound(err):
		why = "it does not exist"
		// The original tool records neither a field manager nor bodies.
		rec.BodiesLost = rec.FieldManager != ""
	case apierrors.IsForbidden(err):
		why = "this user may not read it"
	case errors.Is(err, errDamagedBodies):
		rec.BodiesLost = rec.FieldManager != ""
	case errors.As(err, new(*cluster.Error)):
		rec.BodiesErr = err
	}
	rec.Notes = append(rec.Notes, fmt.Sprintf("the previously applied fields are inferred from field owners, "+
		"since the bodies in Secret %s/%s are unavailable: %s", s.RecordNamespace.String(), BodiesName(rec.Manifest), why))
	return bodies
}

// hasAppliedObjects reports whether any object was applied successfully. Only those have a body.
func (r *Record) hasAppliedObjects() bool {
	return slices.ContainsFunc(r.Entries, func(e Entry) bool { return e.ContentHash != "" })
}

// fetchBodies reads all Secrets with bodies. With an error it returns the parts read before.
func (s *Store) fetchBodies(ctx context.Context, manifest string) (parts []bodyPart, all []bodyEntry, err error) {
	count := 1
	for i := 0; i < count; i++ {
		u, err := s.Client.Get(ctx, secrets(), s.RecordNamespace.String(), shardName(BodiesName(manifest), i))
		if err != nil {
			return parts, all, err
		}
		if i == 0 {
			count, err = shardCount(u)
			if err != nil {
				return nil, nil, err
			}
		}
		part, found, err := unpackSecret(manifest, u)
		if err != nil {
			return parts, all, err
		}
		parts = append(parts, part)
		all = append(all, found...)
	}
	return parts, all, nil
}

// unpackSecret reads the entries of one Secret.
func unpackSecret(manifest string, u *unstructured.Unstructured) (bodyPart, []bodyEntry, error) {
	owner := u.GetAnnotations()[AnnotationManifest]
	if owner != manifest {
		return bodyPart{}, nil, fmt.Errorf("it belongs to manifest %q", owner)
	}
	text, _, _ := unstructured.NestedString(u.Object, "data", bodiesDataKey)
	packed, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return bodyPart{}, nil, fmt.Errorf("data key %s is %w: not base64", bodiesDataKey, errDamagedBodies)
	}
	entries, err := decodeBodies(packed)
	return bodyPart{live: u, packed: packed}, entries, err
}
