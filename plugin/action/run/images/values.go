package images

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Value is the deployed state of one key of --set or one of its variants. Its Source is the revision that has it.
type Value struct {
	history.Override
	// ReadErr is the reason why the value can't be used again, or nil.
	ReadErr error
}

// Item returns the flag and the key.
func (v Value) Item() override.Item { return override.Item{Flag: v.Flag, Key: v.Key} }

var errNotStored = errors.New("its value isn't stored")

// readValues takes the values from the last complete run, or from the first run if none is complete. No live object shows a
// value, so a key is unknown if a later run may have applied another one.
func (all timeline) readValues(rec *state.Record, found *Overrides) {
	last := all.indexLastComplete()
	if last < 0 && slices.ContainsFunc(all, func(r revision) bool { return r.Imported == history.FromRecord }) {
		return // describeRecord has the names
	}
	runs := slices.DeleteFunc(slices.Clone(all[last+1:]), func(r revision) bool { return !r.mayHaveWritten() })
	if last >= 0 {
		runs = slices.Insert(runs, 0, all[last])
	}
	found.Values = nil
	if len(runs) == 0 {
		return
	}
	values := runs[0].listValues()
	for _, later := range runs[1:] {
		others := later.listValues()
		for key := range sets.KeySet(values).Union(sets.KeySet(others)) {
			if !values[key].equals(others[key]) {
				v, has := others[key]
				if !has {
					v = values[key]
				}
				v.Hash = "" // the files can't prove it unnecessary
				v.ReadErr = fmt.Errorf("revision %d was partly applied with another value", later.Number)
				values[key] = v
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if !WasDropped(rec, values[key].Item()) {
			found.Values = append(found.Values, values[key])
		}
	}
	for _, o := range runs[0].Overrides {
		if o.Flag == override.FlagValues {
			found.ValuesFiles = append(found.ValuesFiles, o.Key)
		}
	}
}

// mayHaveWritten reports whether objects may still have the values of an incomplete run.
func (r revision) mayHaveWritten() bool {
	hasFiles := r.FilesDigest != "" || r.RollbackTo > 0
	return hasFiles && r.Result != history.RolledBack && (r.Result == history.Running || r.Counts.Created+r.Counts.Updated > 0)
}

func (r revision) listValues() map[string]Value {
	values := map[string]Value{}
	for _, o := range r.Overrides {
		v := Value{Override: o}
		v.Source = history.ImageSource{Revision: r.Number}
		if o.Value == nil {
			v.ReadErr = errNotStored
		}
		if v.Item().IsSet() {
			values[o.Key] = v
		}
	}
	return values
}

func (v Value) equals(other Value) bool {
	return v.Flag == other.Flag && v.Hash == other.Hash && bytes.Equal(v.Value, other.Value)
}

// WasDropped reports whether a later run has found all objects unchanged without an override, and has stored no
// revision. Records of formats 4 and 5 may have such a run.
func WasDropped(rec *state.Record, item override.Item) bool {
	names := rec.LastRun.Overrides
	isComplete := rec.LastRun.RecordOnly && namesAllOverrides(rec) && len(names) < state.MaxOverrides
	return isComplete && len(override.FindMissing([]string{item.String()}, names)) > 0
}
