package write

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// execute runs a confirmed run, and prints its result.
func (d *display) execute(ctx context.Context, r run.Run) error {
	result, err := r.Execute(ctx, d)
	return d.printEnd(result, err)
}

// printEnd prints a result. It returns the error of the run with the next steps.
func (d *display) printEnd(result *run.Result, err error) error {
	d.printResult(result)
	seen := host.Seen{
		Reasons: d.view.ShowsReasons(d.env),
		Causes:  d.drawsTable(),
		Details: !d.streamsEvents() && d.progress.progress != progressNone,
	}
	err = errors.Join(host.Shorten(err, seen), d.streamEnd(result.LastEvents))
	lines := slices.Concat(result.Next.Notes, formatNext(result, d.drawsTable()))
	if err != nil && len(lines) > 0 {
		return fmt.Errorf("%w\n%s", err, strings.Join(lines, "\n"))
	}
	return err
}

func formatNext(result *run.Result, showsCauses bool) (lines []string) {
	for _, command := range slices.Concat(result.Next.Restarts, result.Next.Rollbacks) {
		lines = append(lines, "Next: "+command)
	}
	label := "Logs"
	command := result.Next.Logs
	if command == "" {
		label = "Status"
		command = result.Next.Status
	}
	switch {
	case command != "" && len(lines) > 0:
		return slices.Insert(lines, 0, label+": "+command)
	case command != "":
		return []string{"Next: " + command}
	case len(lines) == 0 && showsCauses && result.HasFailedObjects:
		return []string{"Next: fix the cause above, then run the same command again"}
	}
	return lines
}

func (d *display) printResult(r *run.Result) {
	env := d.env
	views.PrintRemarks(env, r.Findings)
	for _, name := range r.Confirmed {
		env.Note("The objects of manifest %s are ready now, so the run counts as a good revision.", name)
	}
	if r.IsUnchanged {
		env.Note("%s", d.describeUnchanged(r))
	}
	for _, kept := range r.KeptFields {
		env.Note("Not rolled back: %s keeps its current %s", kept.Ref.Brief(), kept.Path)
	}
	for _, taken := range r.TakenObjects {
		env.Note("Taken over from manifest %s: %s.", taken.From, wording.List(taken.Objects, len(taken.Objects)))
	}
	for _, name := range r.RemovedRecords {
		env.Note("Removed the record of manifest %s.", name)
	}
	for _, key := range r.TakenReleases {
		command := r.Plan.Commands.Kubectl("delete", "secret,configmap", "-n", key.Namespace, "-l", "owner=tazuna,name="+key.Name)
		env.Note("Took over release %s in namespace %s from Helm.\n"+
			"Helm's stored revisions stay, and keep Helm from installing %[1]s again. If you don't need that history, delete the revisions:\n"+
			"  %[3]s\nTo return to Helm, see %[4]s", key.Name, key.Namespace, command, manual.BackToHelm)
	}
	for _, notes := range r.ChartNotes {
		env.Host().Quote("Notes of release " + notes.Release + ":\n" + notes.Text)
	}
	for _, t := range r.Texts {
		if d.view.ShowSecrets {
			_, _ = io.WriteString(env.Out, t.Text) // the reader of a pipe may close it early
			continue
		}
		env.Note("note: manifest %s prints %s, with --show-secrets",
			t.Manifest, wording.Count(strings.Count(t.Text, "\n"), "secret value"))
	}
}

func (d *display) describeUnchanged(r *run.Result) string {
	left := len(r.Plan.Leftover)
	removed := r.Plan.Findings.Count(plan.TypeRemovedManifest)
	switch {
	case removed > 0:
		return fmt.Sprintf("Nothing was written. The objects of %s remain: see above.",
			wording.Count(removed, "removed manifest"))
	case left > 0 && d.prunes:
		return fmt.Sprintf("Nothing was written. %s left over and not pruned: see above.",
			wording.Count(left, "object"))
	case len(r.Plan.Omitted) > 0:
		return "Nothing to do for the selected objects."
	case d.view.Destroys:
		return "Nothing to do: no object was deleted."
	case len(r.KeptFields) > 0:
		return "Nothing was written."
	case r.Destination != "":
		return fmt.Sprintf("Nothing to do: the objects that a rollback restores already match %s. To go further back, use --to.",
			r.Destination)
	case r.Plan.Findings.HasHiddenTag():
		return "Nothing was written. A change of the files is not deployed: see above."
	case left > 0:
		return fmt.Sprintf("Nothing to do: the objects of the files are up to date. %s left over: see above.",
			wording.Count(left, "object"))
	}
	return "Nothing to do: everything is up to date."
}
