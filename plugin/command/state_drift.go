package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

func newStateDrift(env *cli.Env) *cobra.Command {
	s := &recordOptions{}
	var output cli.Output
	var exitCode bool
	cmd := &cobra.Command{
		Use:   "drift",
		Short: "Show changes that others made to recorded objects since the last apply",
		Long: `Lists recorded objects that changed since the last apply: live-drifted, with the fields
and their managers, or live-missing. It builds and writes nothing, and needs no charts or
secret providers. An object that a run planned but didn't reach is "announced", and
doesn't count as drift.

A record has only hashes if the original tool wrote it, or if you can't read its Secret.
An object then counts as unchanged if the fields that this tool owns match the hash.
Other objects are reported as "unknown", with the managers that wrote them since.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			drifts, err := stateDrift(cmd.Context(), env, s, output)
			if err == nil && drifts && exitCode {
				return &cli.ExitError{Code: cli.ExitFailed}
			}
			return err
		},
	}
	s.addFlags(cmd)
	output.AddFlag(cmd, &record.StateDrift{})
	cmd.Flags().BoolVar(&exitCode, "exit-code", false, "Exit with 1 when there is drift, or --manifest has no record")
	return cmd
}

func stateDrift(ctx context.Context, env *cli.Env, s *recordOptions, output cli.Output) (drifts bool, err error) {
	set, err := s.find(ctx, env)
	if err != nil {
		return false, err
	}
	key, keyErr := set.Store.HashKey(ctx, false)
	if errors.Is(keyErr, state.ErrNoHashKey) {
		keyErr = nil
	}
	comparison := inventory.Comparison{Client: set.Client, Rules: &set.Rules, Hasher: mask.Hasher{Key: key}, ToolVersion: env.Version}
	var list []record.StateDriftManifest
	var failed []error
	for _, name := range set.Manifests {
		m := record.StateDriftManifest{Manifest: name}
		rec, err := set.Read(ctx, name)
		if err == nil && set.IsFilteredOut(rec) {
			continue
		}
		if err == nil {
			if keyErr != nil && slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
				env.Note("note: manifest %s: values of Secrets can't be compared: %v", name, keyErr)
			}
			err = addDrift(ctx, &m, comparison, rec)
		}
		if err != nil {
			m.Failed = true
			failed = append(failed, err)
		}
		drifts = drifts || slices.ContainsFunc(m.Objects, record.StateDrifted.Drifts)
		list = append(list, m)
	}
	if len(list) == 0 {
		noteNoRecords(env, set)
	}
	noteOrphans(env, set.Orphans)
	drifts = s.warnAboutUnrecorded(env, set) || drifts
	return drifts, errors.Join(append(failed, printResult(env, output, record.NewStateDrift(list)))...)
}

// addDrift adds the drift of one record to the output for its manifest.
func addDrift(ctx context.Context, m *record.StateDriftManifest, c inventory.Comparison, rec *state.Record) error {
	drift, err := c.Drift(ctx, rec)
	for _, o := range drift.Objects {
		m.Objects = append(m.Objects, record.StateDrifted{
			StateResource: toStateResource(o.Key), Status: o.Status, Reason: o.Reason,
			StoredHash: o.StoredHash, LiveHash: o.LiveHash, Differences: o.Differences,
		})
	}
	slices.SortStableFunc(m.Objects, func(a, b record.StateDrifted) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), cmp.Compare(a.StateResource.String(), b.StateResource.String()))
	})
	if drift.HashOnly > 0 {
		m.Notes = append(rec.Notes, fmt.Sprintf("the record has only the last applied hash for %s: unlisted objects match their hash", wording.Count(drift.HashOnly, "object")))
	}
	m.Notes = append(m.Notes, drift.Notes...)
	return err
}
