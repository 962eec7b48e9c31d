package live

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// State is the state of a binding as "packages snapshots" prints it. Its JSON has the same
// format as in Deckhouse.
type State struct {
	Snapshot   []Shown    `json:"snapshot"`
	Operations Operations `json:"operations"`
	// Error is the reason why there is no snapshot.
	Error string `json:"error,omitempty"`
	// Selection has the kind and the selectors of the binding, if the snapshot is empty.
	Selection string `json:"selection,omitempty"`
	report.SnapshotDetails
	// Kind is the kind of the objects. The caller needs it to mask them. It isn't part of the
	// JSON.
	Kind string `json:"-"`
}

// Shown is one object of a snapshot.
type Shown struct {
	Object       map[string]any `json:"object,omitempty"`
	FilterResult any            `json:"filterResult,omitempty"`
}

// Operations counts the changes of the objects of a binding.
type Operations struct {
	SinceStart         Counts `json:"sinceStart"`
	SinceLastExecution Counts `json:"sinceLastExecution"`
}

// Counts counts changes. Count is the number of objects that were added and not deleted.
// Cleaned is always 0, because no objects are dropped to save memory.
type Counts struct {
	Count    int `json:"count"`
	Added    int `json:"added"`
	Deleted  int `json:"deleted"`
	Modified int `json:"modified"`
	Cleaned  int `json:"cleaned"`
}

// State returns the state of all hooks and their bindings, with nil for a hook without
// bindings. The result has data of the cluster, so the caller must mask it before printing it.
func (m *Monitor) State() map[string]map[string]State {
	all := map[string]map[string]State{}
	for _, h := range m.listHooks() {
		all[h.ID] = nil
		for i := range h.Config.Kubernetes {
			k := &h.Config.Kubernetes[i]
			if all[h.ID] == nil {
				all[h.ID] = map[string]State{}
			}
			state := m.stateOf(h.ID, k)
			if len(state.Snapshot) == 0 {
				state.Selection = k.DescribeSelection()
			}
			if k.Filter != nil {
				state.Filter = k.Filter.String()
			}
			all[h.ID][k.Name] = state
		}
	}
	return all
}

func (m *Monitor) stateOf(id string, k *binding.Kubernetes) State {
	if m.isUnserved(id, k.Name) {
		return State{Snapshot: []Shown{}, Error: "the cluster doesn't serve the kind " + k.Kind, Kind: k.Kind}
	}
	b := m.find(id, k.Name)
	if b == nil {
		return State{Snapshot: []Shown{}, Error: "not watched yet", Kind: k.Kind}
	}
	taken, err := b.snapshot()
	if err == nil {
		for _, t := range b.parts() {
			if watchErr := t.following.Err(); watchErr != nil {
				err = watchErr
			}
		}
	}
	all, fresh := b.counts()
	s := State{
		Kind:       b.mapping.GVK.Kind,
		Snapshot:   []Shown{},
		Operations: Operations{SinceStart: toCounts(all), SinceLastExecution: toCounts(fresh)},
	}
	if err != nil {
		s.Error = err.Error()
	}
	for _, e := range taken {
		s.Snapshot = append(s.Snapshot, entry(e))
		if e.Filtered && e.Result == nil {
			s.NullResults = append(s.NullResults, e.Ref.Brief())
		}
	}
	return s
}

func entry(e snapshot.Entry) Shown {
	s := Shown{Object: e.Object}
	if e.Filtered {
		s.FilterResult = e.Result
	}
	return s
}

func toCounts(c snapshot.Counts) Counts {
	return Counts{Count: c.Added - c.Deleted, Added: c.Added, Deleted: c.Deleted, Modified: c.Modified}
}
