package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

func newShow(env *cli.Env) *cobra.Command {
	var output cli.Output
	var o Selection
	var all bool
	cmd := &cobra.Command{
		Use:   "show MANIFEST KIND/NAME...",
		Short: "Show record entries: the last applied object, its hash, and the live managers",
		Long: `Shows the content hash, uid, last applied state and live managers of recorded objects.
Values of Secrets and values hidden by mask rules are never recorded, and are marked in
the output. Name an object as KIND/NAME, KIND.GROUP/NAME or its line in the piped
output of "state list". The command writes nothing.`,
		Args: options.WantArgs(cobra.MinimumNArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			return o.show(cmd.Context(), env, args[0], args[1:], output, all)
		},
	}
	output.AddFlag(cmd, &record.StateShow{})
	options.AddEnvironmentFlag(cmd, &o.Source)
	options.AddAllNamespaces(cmd, &all)
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

func (o Selection) show(
	ctx context.Context, env *cli.Env, manifest string, words []string, output cli.Output, allNamespaces bool,
) error {
	o.ignoresNamespace = allNamespaces
	o.onlyReads = true
	k, rec, err := o.findExisting(ctx, env, manifest)
	if several, ok := errors.AsType[*targeting.AmbiguousError](err); ok { // the command only reads
		rec, err = joinRecords(ctx, k, manifest, several)
	}
	if err != nil {
		return err
	}
	for _, n := range rec.Notes {
		env.Note("note: %s", n)
	}
	entries, err := inventory.Pick(ctx, k.Client, rec, words, k.Loader.TypedNamespace)
	if err != nil {
		return err
	}
	live, err := inventory.Live(ctx, k.Client, entries)
	if err != nil {
		return err
	}
	copies, err := findCopies(ctx, k.Store, rec)
	if err != nil {
		return err
	}
	var shown []record.ShownEntry
	schemas := &plan.SettingsSchemas{Cluster: k.Client}
	for _, e := range entries {
		o := plan.Object{Ref: e.Key.Ref(), Live: e.LastApplied(), Masking: plan.Masking{Recorded: e.MaskRules(), Masker: env.Masker(false).WithSecrets(copies)}}
		o = schemas.WithMasking(ctx, o)
		shown = append(shown, showEntry(e, live[e.Key], o.Masker(nil)))
	}
	return views.PrintResult(env, output, record.NewStateShow(shown))
}

// findCopies returns the values of the record's Secrets that other entries have in plain text. Without the key it finds none.
func findCopies(ctx context.Context, store *state.Store, rec *state.Record) (*mask.Secrets, error) {
	if !slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
		return nil, nil
	}
	key, err := store.At(rec.RecordNamespace).HashKey(ctx, false)
	if err != nil && !errors.Is(err, state.ErrNoHashKey) && !apierrors.IsForbidden(err) {
		return nil, err
	}
	return state.FindInSecrets(rec.Entries, mask.Hasher{Key: key}), nil
}

func showEntry(e state.Entry, f inventory.Found, masker mask.Masker) record.ShownEntry {
	out := record.ShownEntry{
		Manifest:        e.Key.Manifest,
		StateEntry:      record.StateEntry{Resource: facts.NewResource(e.Key), ContentHash: e.ContentHash},
		UID:             e.UID,
		ResourceVersion: e.ResourceVersion,
		Order:           e.Order,
		Live:            "missing",
	}
	body := e.Unfold()
	if body != nil {
		out.LastApplied = masker.One(body)
	}
	switch {
	case f.Err != nil:
		out.Live = "unknown: " + f.Err.Error()
	case f.Object != nil && e.UID != "" && string(f.Object.GetUID()) != e.UID:
		out.Live = fmt.Sprintf("replaced: its uid is %s", f.Object.GetUID())
	case f.Object != nil:
		out.Live = "present, resource version " + f.Object.GetResourceVersion()
	}
	if f.Object != nil {
		out.Authors = listAuthors(f.Object.GetManagedFields())
	}
	return out
}

func listAuthors(entries []metav1.ManagedFieldsEntry) []compare.Author {
	var out []compare.Author
	for _, m := range entries {
		a := compare.Author{Manager: m.Manager, Operation: string(m.Operation), Subresource: m.Subresource}
		if m.Time != nil {
			at := m.Time.UTC().Truncate(time.Second)
			a.Time = &at
		}
		out = append(out, a)
	}
	return out
}

// joinRecords returns a record with the entries of all records that an argument selects.
func joinRecords(ctx context.Context, k *records.Lookup, word string, several *targeting.AmbiguousError) (*state.Record, error) {
	found, err := k.FindRecorded(ctx, k.ParseRequest(targeting.Show, word))
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, several
	}
	var entries []state.Entry
	for _, at := range found {
		rec, err := k.Reader.Read(ctx, at)
		if err != nil {
			return nil, err
		}
		entries = append(entries, rec.Entries...)
	}
	return state.RecordOf(several.Candidates[0].Manifest, entries), nil
}
