package records

import (
	"context"
	"os"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// newInvocation returns the parts of the command line that printed commands repeat.
func newInvocation(loader *input.Loader, l *input.Loaded) targeting.Invocation {
	in := targeting.Invocation{
		NamesRecordNamespace: loader.RecordNamespace != "",
		ReplacesDefaultFile:  !input.Source{}.IsEmpty(),
	}
	if loader.Commands != nil {
		in.Commands = loader.Commands(l.Defaults())
	}
	i := slices.IndexFunc(l.Source.Files, canReadAgain)
	if i >= 0 && (in.ReplacesDefaultFile || l.File.DescribesProject) {
		in.File = l.Source.Files[i]
	}
	return in
}

// Commands returns the builder for commands that reach the same cluster as the same user.
func (k *Lookup) Commands() shell.Builder { return k.request.Invocation.Commands }

func canReadAgain(path string) bool {
	info, err := os.Stat(path)
	return err == nil && (info.IsDir() || info.Mode().IsRegular())
}

// Describe returns the target for a record that a message mentions. The user's -n, -e and name don't affect it.
func (k *Lookup) Describe(ctx context.Context, at state.Address) targeting.Target {
	q := k.NewRequest(targeting.Show, at.Manifest)
	q.Environment = ""
	q.Qualifier = nil
	q.Namespace = ""
	q.RecordNamespace = at.RecordNamespace
	q.HasAllRecords = k.canList(ctx, at.RecordNamespace)
	own, all := k.findHeader(ctx, at)
	return q.Describe(own, all...)
}

// findHeader returns the header of a record, and all headers of its manifest. It is for messages, so a record that
// can't be read only has its address.
func (k *Lookup) findHeader(ctx context.Context, at state.Address) (state.Header, []state.Header) {
	reader := k.ReaderAt(at.RecordNamespace)
	all, err := reader.FindHeaders(ctx, at.Manifest, at.Qualifier)
	if err != nil {
		first := reader.FindFirst(ctx, at.Manifest)
		if first != nil {
			all = []state.Header{first.Header()}
		}
	}
	for _, h := range all {
		if h.Qualifier == at.Qualifier {
			return h, all
		}
	}
	return state.Header{Address: at}, all
}

// DescribeLock implements state.Store.DescribeLock.
func (k *Lookup) DescribeLock(ctx context.Context, lock state.Lock) state.Lock {
	lock.UnlockCommand = k.Describe(ctx, lock.Address).Command("state unlock")
	_, all := k.findHeader(ctx, lock.Address)
	for _, h := range all {
		if h.Qualifier == lock.HolderQualifier && h.Qualifier != lock.Qualifier {
			lock.Neighbour = targeting.FormatName(h)
		}
	}
	return lock
}
