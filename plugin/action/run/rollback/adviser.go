package rollback

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// UnreadSeries is the fact that an error of ReadSeries leaves open.
const UnreadSeries = "whether the failed runs have changed further manifests"

// HistoryReader returns the history of a manifest, or nil if it has no record. It must be safe for concurrent use.
type HistoryReader func(manifest string) (*history.History, error)

// ReadSeries adds the histories of the named manifests to known, and then those that the failed runs name. A history
// that can't be read counts as empty.
func ReadSeries(read HistoryReader, known Histories, names ...string) (*Series, error) {
	namedErr := known.Read(read, slice.Filter(names, func(name string) bool { return known[name] == nil }))
	series := NewSeries(known)
	further := series.ListUnread()
	if len(further) == 0 {
		return series, namedErr
	}
	furtherErr := known.Read(read, further)
	return NewSeries(known), cmp.Or(namedErr, furtherErr)
}

// Read adds the histories of manifests. One that can't be read is empty.
func (h Histories) Read(read HistoryReader, names []string) error {
	histories := make([]*history.History, len(names))
	err := cluster.ForEach(names, func(i int, name string) (err error) {
		histories[i], err = read(name)
		return err
	})
	for i, name := range names {
		h[name] = cmp.Or(histories[i], &history.History{})
	}
	return err
}

// Formatter turns commands into command lines.
type Formatter struct {
	FindTarget   func(manifest string) targeting.Target
	FieldManager string
}

// Format returns the command lines. A command needs several if different flags select its manifests.
func (f Formatter) Format(commands ...Command) (lines []string) {
	for _, c := range commands {
		if f.FieldManager != "" && f.FieldManager != plan.DefaultFieldManager {
			c.Flags = append(slices.Clip(c.Flags), "--field-manager", f.FieldManager)
		}
		var selected []targeting.Target
		for _, name := range c.Manifests {
			selected = append(selected, f.FindTarget(name))
		}
		lines = append(lines, targeting.JoinCommands(selected, "rollback", c.Flags...)...)
	}
	return lines
}

// CanJoin reports whether one command line can select all the manifests.
func (f Formatter) CanJoin(manifests []string) bool {
	return len(f.Format(Command{Manifests: manifests})) == 1
}
