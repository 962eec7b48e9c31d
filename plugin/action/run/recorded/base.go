package recorded

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// ErrUnfinished means that the record has a part of a release.
var ErrUnfinished = errors.New("its last run has left other objects unwritten")

// NeedsFilesError says why a new image needs the files.
type NeedsFilesError struct{ Reason string }

func (e *NeedsFilesError) Error() string { return "a new image needs the files, because " + e.Reason }

func needFiles(format string, arguments ...any) error {
	return &NeedsFilesError{fmt.Sprintf(format, arguments...)}
}

// checkInput refuses a record whose files have more than objects. Earlier runs count too, since state adopt doesn't know them.
func checkInput(rec *state.Record, revisions []history.Revision) error {
	var last history.Settings
	for _, r := range revisions {
		if r.Settings.Input != "" || r.Settings.RecreateRuns {
			last = r.Settings
		}
	}
	switch {
	case last.Input == history.InputWithGuards, last.Input == "" && rec.Project != "":
		return needFiles("it comes from a tazuna.yaml, whose guards the run would skip")
	case last.Input == history.InputWithUpgrade:
		return needFiles("its chart may have hooks for an upgrade, which the run would skip")
	case last.Input == "" && (last.RecreateRuns || len(rec.Renderings) > 0):
		return needFiles("its history doesn't tell whether it comes from a tazuna.yaml or has hooks. The next release with files stores that")
	}
	return nil
}

// findBase returns the newest revision whose objects the record has. It may also be a failed run that has only set the
// images with these names, since the new run writes the same workloads.
func findBase(rec *state.Record, revisions []history.Revision, names sets.Set[string]) (history.Revision, error) {
	started := slice.Reject(revisions, func(r history.Revision) bool { return r.Result == history.RolledBack })
	for i, r := range slices.Backward(started) {
		isRepeated := len(r.Settings.SetImages) > 0 && names.HasAll(r.Settings.SetImages...)
		switch {
		case i == len(started)-1 && (r.Result == history.Done || isRepeated):
			return r, nil
		case r.Result != history.Partial && r.FilesDigest == digest(rec, r.Leftover, nil):
			return r, nil
		case r.IsGood():
			return history.Revision{}, ErrUnfinished
		}
	}
	return history.Revision{}, ErrUnfinished
}

// digest returns history.Revision.FilesDigest for the objects of a record. planned has the hashes that replace theirs.
func digest(rec *state.Record, leftover []object.Ref, planned map[object.Ref]string) string {
	hashes := map[object.Ref]string{}
	for _, e := range rec.Entries {
		hashes[e.Key.Ref()] = e.ContentHash
	}
	maps.Copy(hashes, planned)
	for _, ref := range leftover {
		delete(hashes, ref)
	}
	return history.Digest(hashes)
}
