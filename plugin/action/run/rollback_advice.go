package run

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxAddedNamed limits the fields in a note.
const maxAddedNamed = 20

// suggestRetry returns the commands for a refused rollback, and notes about them. None helps if it would leave the current image.
func (r *Rollback) suggestRetry() (commands, notes []string) {
	p := r.current
	if !r.own.KeepSecrets && len(p.restoration.AdviseOnSecrets(p.compared.Plan).LostImages) > 0 {
		return nil, nil
	}
	if slices.ContainsFunc(p.compared.Plan.Objects, isBlockedWithoutImmutable) {
		return nil, nil
	}
	flags, isUseful := r.findRetryFlags()
	if !isUseful {
		return nil, nil
	}
	if slices.Contains(flags, "--prune") && !r.options.Plan.Prune {
		notes = append(notes, "--prune also deletes the other new objects, except PVCs, volumes, Namespaces and CRDs.")
	}
	retry := rollback.Command{Manifests: r.manifests, Flags: flags}
	if slices.ContainsFunc(p.compared.Plan.Objects, func(o *plan.Object) bool { return o.Remedy == plan.RemoveAdded }) {
		notes = append(notes, p.compared.describeAdded())
	}
	return r.conn.targets.newFormatter(r.options.Plan.FieldManager).Format(retry), notes
}

// describeAdded names all fields that --remove-added would remove, since that flag applies to every object.
func (compared *objectPlan) describeAdded() string {
	var names []string
	for _, o := range compared.Plan.Objects {
		for _, f := range report.NewAdded(o, o.Masker(compared.set.rules)) {
			if f.Protected == "" && !f.Removed {
				names = append(names, o.Ref.Brief()+" "+strings.TrimPrefix(f.Path, "."))
			}
		}
	}
	return "A field that was added by hand is in the way. --remove-added removes all of these:\n  " +
		strings.Join(wording.Shorten(names, maxAddedNamed), "\n  ")
}

// isBlockedWithoutImmutable reports whether the server refuses an update, perhaps only because of another manager's field.
// The diff says how to remove that field, which is less harmful than --recreate or half a rollback.
func isBlockedWithoutImmutable(o *plan.Object) bool {
	isImmutable := func(d plan.Difference) bool { return d.Verdict == plan.VerdictImmutable }
	return o.Remedy == plan.Recreate && !slices.ContainsFunc(o.Differences, isImmutable)
}

// listGivenFlags returns the flags that a retry repeats, and those that the secret values need.
func (r *Rollback) listGivenFlags(secrets rollback.SecretAdvice) map[string]bool {
	user := r.options.Plan
	isRefused := func(ref object.Ref) bool { return r.current.restoration.Refused[ref] != "" }
	staysWithCurrent := r.own.KeepSecrets && !slices.ContainsFunc(secrets.Restorable, isRefused) // the earlier values may be revoked
	return map[string]bool{
		"--interrupt":               r.own.Interrupts,
		string(plan.Adopt):          user.AdoptApplied,
		"--prune":                   user.Prune,
		"--prune=false":             !user.Prune && !r.own.DeletesNew,
		string(plan.ForceConflicts): user.ForceConflicts,
		string(plan.Recreate):       user.Recreate,
		string(plan.RemoveAdded):    ptr.Deref(user.RemoveAdded, false),
		"--restore-secrets":         r.own.RestoreSecrets || (len(secrets.Restorable) > 0 && !staysWithCurrent),
		"--keep-current-secrets":    len(secrets.Kept) > 0 || staysWithCurrent,
	}
}

// addRemedies adds the flags that lift refusals. It returns the objects that a retry can restore, and those that it can't.
func (r *Rollback) addRemedies(flags map[string]bool, secrets rollback.SecretAdvice) (wanted []string, impossible []object.Ref) {
	// The other remedies lose data.
	advisable := []plan.Remedy{plan.ForceConflicts, plan.Recreate, plan.RemoveAdded, plan.Adopt, plan.Prune}
	for _, o := range r.Plan().Objects {
		ref := o.Ref
		if !o.IsRemovedFromFiles() { // a held-back deletion turns --prune off, since a filter only omits desired objects
			o = o.FindObstacle()
		}
		switch {
		case o.IsRemovedFromFiles():
			flags["--prune"] = flags["--prune"] && !o.Op.IsRefusal() && r.options.Plan.MaxPrune == prune.Limit{}
		case slices.Contains(advisable, o.Remedy):
			flags[string(o.Remedy)] = true
		case o.Ownership.HasRival && r.current.added != nil && r.current.added.SparesWorkload():
			flags["--prune"] = true // it deletes the rival first, and keeps its PVCs
		case slices.Contains(secrets.Restorable, o.Ref):
		case o.Op.IsRefusal() || o.Op == plan.OpError:
			impossible = append(impossible, ref)
			continue
		}
		wanted = append(wanted, ref.Kind+"/"+ref.Name)
	}
	return wanted, impossible
}

// findRetryFlags returns the flags with which a refused rollback gets as far as it can. isUseful is false if these would
// kill a Job, or can't lift what stops the rollback.
func (r *Rollback) findRetryFlags() (arguments []string, isUseful bool) {
	p := r.current
	secrets := p.restoration.AdviseOnSecrets(r.Plan())
	flags := r.listGivenFlags(secrets)
	wanted, impossible := r.addRemedies(flags, secrets)
	killsJob := flags["--prune"] && len(p.restoration.ListRunningJobs()) > 0
	if killsJob || r.Review().Obstacles.With(plan.OutcomeStop).Has(plan.ObstacleWarning) {
		return nil, false
	}
	if slices.ContainsFunc(impossible, kinds.IsWorkload) { // a newer workload may be the only one that serves
		flags["--prune"] = false
		flags["--prune=false"] = flags["--prune=false"] || r.hasNewWorkload()
	}
	flags["--prune=false"] = flags["--prune=false"] && !flags["--prune"] // a remedy needs it
	if len(p.steps) == 1 {
		arguments = []string{"--to", strconv.Itoa(p.steps[0].To.Number)}
	}
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		if flags[flag] {
			arguments = append(arguments, flag)
		}
	}
	var omitted []string
	for _, ref := range impossible {
		omitted = append(omitted, ref.Kind+"/"+ref.Name)
	}
	switch {
	case len(r.Plan().Omitted) > 0 && len(wanted) > 0: // the user's selection stays
		arguments = append(arguments, "--diff-filter", formatFilter(selectingFilter, wanted))
	case len(omitted) > 0:
		arguments = append(arguments, "--diff-filter", formatFilter(`{"not":{"newResource":{"kindNames":%s}}}`, omitted))
	}
	return arguments, true
}

// hasNewWorkload reports whether a later revision has added a workload that still exists.
func (r *Rollback) hasNewWorkload() bool {
	return slices.ContainsFunc(slices.Concat(r.Plan().Objects, r.Plan().Lingering), func(o *plan.Object) bool {
		return o.IsRemovedFromFiles() && kinds.IsWorkload(o.Ref)
	})
}

// selectingFilter is the format of a --diff-filter that selects objects by their kinds and names.
const selectingFilter = `{"or":[{"newResource":{"kindNames":%[1]s}},{"existingResource":{"kindNames":%[1]s}}]}`

func formatFilter(format string, names []string) string {
	list, _ := json.Marshal(names) // strings always encode
	return fmt.Sprintf(format, list)
}
