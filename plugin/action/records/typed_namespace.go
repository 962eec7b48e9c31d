package records

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A team can forge a record in its own namespace. So only the commands that read, and the users who may not use the
// default namespace of records, get to it without --record-namespace.

// FollowToRead makes the Lookup use the namespace of -n, if only that namespace has a record of the manifests.
// words are as for ParseRequest.
func (k *Lookup) FollowToRead(ctx context.Context, words []string) {
	isRecorded := func(word string) (bool, error) {
		found, err := k.FindRecorded(ctx, k.ParseRequest(targeting.Show, word))
		return len(found) > 0, err
	}
	if k.isOnlyInTypedNamespace(ctx, words, isRecorded) {
		k.enterTypedNamespace()
	}
}

// FollowToWrite is FollowToRead for a command that plans or writes.
func (k *Lookup) FollowToWrite(ctx context.Context, use targeting.Use, words []string) {
	isRecorded := func(word string) (bool, error) {
		_, rec, err := k.Find(ctx, k.ParseRequest(use, word))
		return err == nil && rec.Exists, err
	}
	if !k.isOnlyInTypedNamespace(ctx, words, isRecorded) {
		return
	}
	inDefault := state.Address{Manifest: k.ParseRequest(use, words[0]).Manifest}
	if host.IsRefused(ctx, k.CheckNames(ctx, inDefault)) {
		k.enterTypedNamespace()
	}
}

// isOnlyInTypedNamespace is false after a failed read. The command then meets that error itself.
func (k *Lookup) isOnlyInTypedNamespace(ctx context.Context, words []string, isRecorded func(word string) (bool, error)) bool {
	if !k.canFollow() || len(words) == 0 {
		return false
	}
	manifests := sets.New[string]()
	for _, word := range words {
		isInDefault, err := isRecorded(word)
		hasFailed := err != nil && !apierrors.IsForbidden(err) && !host.IsRefused(ctx, err)
		if isInDefault || hasFailed {
			return false
		}
		manifests.Insert(k.ParseRequest(targeting.Show, word).Manifest)
	}
	return slices.ContainsFunc(k.listInTypedNamespace(ctx), func(h state.Header) bool { return manifests.Has(h.Manifest) })
}

// FollowToSearch makes the Lookup use the namespace of -n if that has any record, and reports whether it does.
func (k *Lookup) FollowToSearch(ctx context.Context) bool {
	if !k.canFollow() || len(k.listInTypedNamespace(ctx)) == 0 {
		return false
	}
	k.enterTypedNamespace()
	return true
}

// canFollow reports whether the user has typed -n, and hasn't chosen a namespace for records.
func (k *Lookup) canFollow() bool {
	return state.NewRecordNamespace(k.request.Namespace) != "" && k.Store.RecordNamespace == "" && k.Loader.RecordNamespace == ""
}

// listInTypedNamespace returns no record if the list fails. RefuseIfElsewhere reports that.
func (k *Lookup) listInTypedNamespace(ctx context.Context) []state.Header {
	headers, err := k.ReaderAt(state.NewRecordNamespace(k.request.Namespace)).List(ctx)
	if err != nil {
		klog.V(2).InfoS("the records in the namespace of -n are unknown", "error", err)
	}
	return headers
}

func (k *Lookup) enterTypedNamespace() {
	k.Store = k.Store.At(state.NewRecordNamespace(k.request.Namespace))
	k.request.RecordNamespace = k.Store.RecordNamespace
	k.request.Invocation.NamesRecordNamespace = true
	k.hasFollowed = true
	k.Refresh()
}

// CheckMayCreate refuses a new record in a namespace that the user hasn't chosen for records.
func (k *Lookup) CheckMayCreate(rec *state.Record) error {
	if rec.Exists || !k.hasFollowed {
		return nil
	}
	return host.Refuse("%s in namespace %s: to create it there, use --record-namespace %[2]s", DescribeMissing(rec), k.Store.RecordNamespace)
}
