package images

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Overrides has the overrides of a manifest in one environment. Its zero value has no record.
type Overrides struct {
	// ByName has each name that had an override.
	ByName map[string]Deployed
	// Values has the keys of --set and its variants, sorted.
	Values []Value
	// ValuesFiles has the paths of --values in the same revision.
	ValuesFiles []string
	// Result is that of the last run, or of the good revision that is live again after it.
	Result history.Result
	// ReadErr is set if further names may have an override.
	ReadErr error
	// last is the newest revision.
	last revision
}

// Read returns the overrides of a record.
func Read(ctx context.Context, k *records.Lookup, rec *state.Record) (Overrides, error) {
	if !rec.Exists {
		return Overrides{}, nil
	}
	readLive := readLiveAhead(ctx, k.Client, rec)
	past, err := k.ReadHistory(ctx, rec)
	switch {
	case cluster.JudgeRead(err) == cluster.ReadDenied, errors.Is(err, history.ErrDamaged):
		return describeRecord(rec, err), nil
	case err != nil:
		return Overrides{}, err
	}
	found := describeRecord(rec, errors.New("the history lacks the last run"))
	all := newTimeline(past)
	if len(all) == 0 {
		return found, nil
	}
	good, isRestored := past.FindRestored()
	isReady := !slices.ContainsFunc(rec.Entries, func(e state.Entry) bool { return e.Awaited && !e.IsLeft })
	if isRestored && isReady && good.Imported != history.FromRecord { // the overrides of an imported record are unknown
		found = Overrides{ByName: map[string]Deployed{}, Result: good.Result}
		all = slice.Filter(all, func(r revision) bool { return r.Number <= good.Number })
	}
	found.last = all[len(all)-1]
	all.readValues(rec, &found)
	if found.last.Imported != history.FromRecord {
		found.ReadErr = nil
	}
	if !found.last.IsGood() {
		found.Result = found.last.Result
	} else if !past.HasRun(found.last.Revision) {
		found.Result = history.Failed
	}
	live, err := readLive(all.selectUsers(rec))
	if err != nil {
		return Overrides{}, err
	}
	for name := range all.listNames() {
		found.ByName[name] = all.findDeployed(name, live)
	}
	return found, nil
}

// Unknown returns the overrides of a record for which Read has failed.
func Unknown(rec *state.Record, readErr error) Overrides {
	found := describeRecord(rec, readErr)
	found.ReadErr = readErr
	return found
}

// describeRecord returns what is known without a history. A record has only the names of its last run's overrides.
func describeRecord(rec *state.Record, reasonErr error) Overrides {
	found := Overrides{ByName: map[string]Deployed{}, Result: history.DescribeLastRun(rec).Result}
	if !namesAllOverrides(rec) {
		found.ReadErr = reasonErr
	}
	for _, name := range rec.LastRun.Overrides {
		item := override.ParseName(name)
		if item.Flag == override.FlagImage {
			found.ByName[item.Key] = Deployed{ReadErr: reasonErr}
		}
		if item.IsSet() {
			found.Values = append(found.Values, Value{Override: history.Override{Flag: item.Flag, Key: item.Key}, ReadErr: reasonErr})
		}
	}
	return found
}

// namesAllOverrides reports whether the objects of a record have no other overrides than its last run. An apply has
// compared them with its files, even if it has only written the record.
func namesAllOverrides(rec *state.Record) bool {
	last := rec.LastRun
	return history.DescribeLastRun(rec).Result == history.Done && (!last.RecordOnly || last.Operation == "apply")
}

func newTimeline(past *history.History) timeline {
	var all timeline
	for _, r := range past.ListStarted() {
		all = append(all, revision{r, sync.OnceValues(func() (map[place]string, error) {
			return listApplied(past, r)
		})})
	}
	return all
}

// listApplied returns the images in the files of a revision. With an error, it returns the known ones.
func listApplied(past *history.History, r history.Revision) (map[place]string, error) {
	entries, err := past.Objects(r.Number)
	leftover := sets.New(r.Leftover...)
	applied := map[place]string{}
	for _, e := range entries {
		ref := e.Key.Ref()
		if leftover.Has(ref) {
			continue
		}
		if e.Body == nil && (kinds.IsWorkload(ref) || !kinds.IsBuiltIn(ref.Group)) {
			err = fmt.Errorf("revision %d lacks the content of %s", r.Number, ref.Brief())
		}
		for field, image := range override.ListImages(e.Body) {
			applied[place{ref, field}] = image
		}
	}
	return applied, err
}

func (all timeline) listNames() sets.Set[string] {
	names := sets.New[string]()
	for _, r := range all {
		names = names.Union(sets.KeySet(r.ListImages()))
	}
	return names
}

// selectUsers returns the entries of the objects that got an override.
func (all timeline) selectUsers(rec *state.Record) []state.Entry {
	users := sets.New[object.Ref]()
	for name := range all.listNames() {
		places, _ := all.findPlaces(name) // findDeployed reports the error
		for at := range places {
			users.Insert(at.ref)
		}
	}
	var entries []state.Entry
	for _, e := range rec.Entries {
		if users.Has(e.Key.Ref()) {
			entries = append(entries, e)
		}
	}
	return entries
}

// readLiveAhead starts to read the workloads with the images of the last run's overrides. Its result is readLiveImages,
// which needs no further request if the history names the same objects.
func readLiveAhead(
	ctx context.Context, c inventory.Client, rec *state.Record,
) func([]state.Entry) (map[place]string, error) {
	likely := slice.Filter(rec.Entries, func(e state.Entry) bool { return isLikelyUser(e, rec.LastRun.Overrides) })
	await := cluster.ReadAhead(func() (map[place]string, error) { return readLiveImages(ctx, c, likely) })
	return func(entries []state.Entry) (map[place]string, error) {
		live, err := await()
		isSame := slices.EqualFunc(likely, entries, func(a, b state.Entry) bool { return a.Key == b.Key })
		if isSame {
			return live, err
		}
		return readLiveImages(ctx, c, entries)
	}
}

func isLikelyUser(e state.Entry, overrides []string) bool {
	if len(overrides) == 0 || !kinds.IsWorkload(e.Key.Ref()) {
		return false
	}
	for _, image := range override.ListImages(e.LastApplied()) {
		item := override.Item{Flag: override.FlagImage, Key: override.ParseImageName(image)}
		if slices.Contains(overrides, item.String()) {
			return true
		}
	}
	return false
}

func readLiveImages(ctx context.Context, c inventory.Client, entries []state.Entry) (map[place]string, error) {
	objects, err := inventory.Live(ctx, c, entries)
	if err != nil {
		return nil, err
	}
	live := map[place]string{}
	for _, e := range entries {
		found := objects[e.Key]
		if found.Err != nil {
			return nil, found.Err
		}
		if found.Object == nil {
			continue
		}
		applied := override.ListImages(e.LastApplied())
		for field, image := range override.ListImages(found.Object.Object) {
			if len(e.Admitted) > 0 && isRewritten(applied[field], image) {
				image = applied[field]
			}
			live[place{e.Key.Ref(), field}] = image
		}
	}
	return live, nil
}

// isRewritten reports whether a live image differs only as admission often changes it: by a mirror or by a digest.
func isRewritten(applied, live string) bool {
	return strings.HasPrefix(path.Base(live)+"@", path.Base(applied)+"@")
}
