package records

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Lookup finds the records that a command means: by manifest, by -e and by the tazuna.yaml. It reads each
// record once.
type Lookup struct {
	Client *cluster.Client
	Store  *state.Store
	Reader *state.Reader

	// Loader has read the user's files, and Loaded is its result.
	Loader *input.Loader
	Loaded *input.Loaded

	// request has the parts that all requests share.
	request targeting.Request
	// files and guards have the results of LoadEnvironment and CheckGuards, by environment.
	files  map[string]*input.Loaded
	guards map[string]error
	// rights has the answers of the server about the user's rights.
	rights       *cluster.Cache[cluster.Permission, bool]
	histories    *cluster.Cache[state.Address, *history.History]
	hasSuggested bool
	// hasFollowed is set if -n has chosen the namespace of the Store.
	hasFollowed bool
	// others reads the records in other namespaces.
	others map[state.RecordNamespace]*state.Reader
	// elsewhere has the results of ListOtherNamespaces, by namespace.
	elsewhere map[string]listing
}

// NewLookup connects to the cluster of a source. requests is as for ConnectFor.
func NewLookup(ctx context.Context, loader *input.Loader, l *input.Loaded, requests int) (*Lookup, error) {
	recordNamespace, err := chooseRecordNamespace(loader, l)
	if err != nil {
		return nil, err
	}
	client, err := loader.ConnectFor(ctx, l, requests)
	if err != nil {
		return nil, err
	}
	k := &Lookup{
		Client: client,
		Store:  newStore(loader, client, l, recordNamespace),
		Loader: loader,
		Loaded: l,
		files:  map[string]*input.Loaded{},
		guards: map[string]error{},
		rights: &cluster.Cache[cluster.Permission, bool]{},
	}
	k.request = k.newSharedRequest()
	k.Store.DescribeLock = k.DescribeLock
	k.Store.Namespaces = map[string]string{}
	for _, e := range l.File.Declared {
		if !e.IsPattern() {
			k.Store.Namespaces[e.Name] = e.Namespace
		}
	}
	k.Refresh()
	return k, nil
}

// Refresh makes the Lookup read records again.
func (k *Lookup) Refresh() {
	k.Reader = k.Store.NewReader()
	k.histories = &cluster.Cache[state.Address, *history.History]{}
	k.others = map[state.RecordNamespace]*state.Reader{}
	k.elsewhere = map[string]listing{}
}

// ReadHistory reads the history of a record once, without the hash key. It is safe for concurrent use.
func (k *Lookup) ReadHistory(ctx context.Context, rec *state.Record) (*history.History, error) {
	return k.histories.Get(rec.Address(), func() (*history.History, error) {
		return history.Read(ctx, k.Store, rec, mask.Hasher{})
	})
}

// CheckGuards applies context_matches and cluster to a record whose environment -e doesn't name.
func (k *Lookup) CheckGuards(ctx context.Context, at state.Address) error {
	if at.Qualifier == "" || at.Qualifier == k.Loaded.Source.Environment {
		return nil
	}
	l, err := k.LoadEnvironment(at.Qualifier)
	if l == nil {
		return err
	}
	if _, isChecked := k.guards[at.Qualifier]; !isChecked {
		k.guards[at.Qualifier] = l.CheckCluster(ctx, k.Client)
	}
	return k.guards[at.Qualifier]
}

// LoadEnvironment reads the tazuna.yaml for an environment. It returns nil without a file, or if the file
// doesn't declare the environment.
func (k *Lookup) LoadEnvironment(name string) (*input.Loaded, error) {
	l, isKnown := k.files[name]
	if isKnown || k.Loaded.Path == "" {
		return l, nil
	}
	s := k.Loaded.Source
	s.Environment = name
	s.Overrides.Vars = nil
	data, err := inputfile.ReadText(k.Loaded.Path)
	if err == nil && config.Accepts(data, name) {
		l = &input.Loaded{Source: s}
		s.Lenient = true
		l.File, err = config.Parse(data, k.Loaded.Path, k.Loader.LoadOptions(s))
	}
	if err != nil { // its text may quote a secret of that environment
		return nil, fmt.Errorf("%s is invalid for environment %s: see check -e %[2]s", k.Loaded.Path, name)
	}
	k.files[name] = l
	return l, nil
}

// SuggestMigration prints one line for the first record that shares its objects with another environment.
func (k *Lookup) SuggestMigration(ctx context.Context, rec *state.Record) {
	if !k.hasSuggested && rec.NeedsMigration() {
		k.hasSuggested = true
		command := k.Describe(ctx, rec.Address()).ManifestCommand("state migrate")
		k.Loader.Note("the environments of manifest %s share one lock. `%s` separates them", rec.Manifest, command)
	}
}

// newStore returns the store for a client of ConnectFor.
func newStore(loader *input.Loader, c *cluster.Client, l *input.Loaded, recordNamespace state.RecordNamespace) *state.Store {
	store := &state.Store{
		Client:          c,
		RecordNamespace: recordNamespace,
		FindMapping:     c.Mapping,
		IsPreview:       l.File.IsPreview,
		FileLabels:      state.NewLabels(l.File.Tazuna.Spec.Rules.AdditionalLabels),
		Clock:           loader.Clock,
		Identity:        loader.Identity,
		LazyBodies:      true,
	}
	store.OnWait = func(l state.Lock) {
		loader.Say("waiting for another run: %s. If that run has died, its lock expires soon, or `%s` removes it",
			l, l.UnlockCommand)
	}
	return store
}

// DescribeMissing says that a record doesn't exist, and names the environments that have one.
func DescribeMissing(rec *state.Record) string {
	return "manifest " + rec.Manifest + " " + DescribeLack(rec)
}

// DescribeLack is DescribeMissing without its subject.
func DescribeLack(rec *state.Record) string {
	var others []string
	for _, at := range rec.Siblings {
		others = append(others, cmp.Or(at.Qualifier, "(none)"))
	}
	if len(others) == 0 {
		return "has no record"
	}
	return fmt.Sprintf("has no record for environment %s, only for %s", cmp.Or(rec.Qualifier, "(none)"), strings.Join(others, ", "))
}
