package history

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Records that share their objects also share the Secret of their histories. Its document then has one
// part for each environment.

// divide returns the part of each environment that is stored with a record.
func (d document) divide(rec *state.Record) map[string]document {
	former, isWhole, succeeds := rec.FormerEnvironment()
	stored := d.Parts
	isAlone := len(rec.Neighbours()) == 0
	switch {
	case stored != nil:
	case isAlone && (d.Environment != nil || !d.namesOthers(rec.Qualifier, former)):
		return map[string]document{rec.Qualifier: d}
	case d.Environment != nil:
		stored = map[string]document{*d.Environment: d}
	}
	parts := map[string]document{}
	for _, environment := range append(rec.Neighbours(), rec.Qualifier) {
		part, isStored := stored[environment]
		inherits := succeeds && environment == rec.Qualifier
		switch {
		case isStored:
		case stored == nil && inherits && isWhole:
			part = d.extract(rec, environment, former)
		case stored == nil:
			part = d.extract(rec, environment)
		case inherits && isWhole:
			part = stored[former]
		case inherits:
			part = stored[former].extract(rec, environment)
		}
		if len(part.Revisions) > 0 {
			parts[environment] = part
		}
	}
	return parts
}

// namesOthers reports whether a revision or an entry has another environment than these.
func (d document) namesOthers(own ...string) bool {
	isOther := func(name string) bool { return name != "" && !slices.Contains(own, name) }
	return slices.ContainsFunc(d.Revisions, func(r Revision) bool { return isOther(r.Environment) }) ||
		slices.ContainsFunc(d.Versions, func(v version) bool { return slices.ContainsFunc(v.Environments, isOther) })
}

// extract returns the part of one environment from a document that mixes them, as format 3 of the
// records did. A revision without an environment belongs to those whose namespaced objects it has written.
func (d document) extract(rec *state.Record, names ...string) document {
	isOwn := func(name string) bool { return slices.Contains(names, name) }
	part := document{Format: format, MaxRevisions: d.MaxRevisions}
	written := map[moment]bool{}
	keys := map[string]bool{}
	for _, v := range d.Versions {
		if len(v.Environments) == 0 {
			v.Environments = rec.FindEnvironments(v.ref())
		}
		if slices.ContainsFunc(v.Environments, isOwn) {
			written[v.From] = written[v.From] || (v.ref().Namespace != "" && len(v.Environments) == 1)
			v.Environments = nil
			keys[v.Key] = true
			part.Versions = append(part.Versions, v)
		}
	}
	for _, r := range d.Revisions {
		if (r.Environment != "" && isOwn(r.Environment)) || (r.Environment == "" && written[runEnd(r.Number)]) {
			part.Revisions = append(part.Revisions, r)
		}
	}
	part.Bodies = slice.Filter(d.Bodies, func(b storedBody) bool { return keys[b.Key] })
	return part
}

// join returns the compressed document for the Secret. own is nil if the record's history is deleted.
func (s *secret) join(own *document) ([]byte, error) {
	d := document{Format: sharedFormat, Parts: map[string]document{}}
	maps.Copy(d.Parts, s.others)
	switch {
	case own == nil:
	case len(s.record.Neighbours()) == 0:
		d = *own
		d.Environment = &s.record.Qualifier
	default:
		d.Parts[s.record.Qualifier] = *own
	}
	return d.encode()
}
