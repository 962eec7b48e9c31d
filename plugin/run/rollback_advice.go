package run

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
)

// suggestRetry returns the commands for a refused rollback. None helps if it would leave the current image.
func (r *Rollback) suggestRetry() []string {
	p := r.current
	if !r.own.KeepSecrets && len(p.restoration.AdviseOnSecrets(p.compared.Plan).LostImages) > 0 {
		return nil
	}
	retry := rollback.Command{Manifests: r.manifests, Flags: r.findRetryFlags()}
	return r.conn.targets.newFormatter(r.options.Plan.FieldManager).Format(retry)
}

// findRetryFlags returns the flags with which a refused rollback gets as far as it can.
func (r *Rollback) findRetryFlags() []string {
	p := r.current
	user := r.options.Plan
	secrets := p.restoration.AdviseOnSecrets(p.compared.Plan)
	isRefused := func(ref object.Ref) bool { return p.restoration.Refused[ref] != "" }
	staysWithCurrent := r.own.KeepSecrets && !slices.ContainsFunc(secrets.Restorable, isRefused) // the earlier values may be revoked
	flags := map[string]bool{
		"--interrupt":               r.own.Interrupts,
		string(plan.Adopt):          user.AdoptApplied,
		"--prune":                   user.Prune,
		string(plan.ForceConflicts): user.ForceConflicts,
		string(plan.Recreate):       user.Recreate,
		"--restore-secrets":         r.own.RestoreSecrets || (len(secrets.Restorable) > 0 && !staysWithCurrent),
		"--keep-current-secrets":    len(secrets.Kept) > 0 || staysWithCurrent,
	}
	var wanted, impossible []string
	for _, o := range p.compared.Plan.Objects {
		name := o.Ref.Kind + "/" + o.Ref.Name
		if !o.IsRemovedFromFiles() { // a held-back deletion turns --prune off, since the filter below only omits desired objects
			o = o.FindObstacle()
		}
		switch {
		case o.IsRemovedFromFiles():
			flags["--prune"] = flags["--prune"] && !o.Op.IsRefusal() && r.options.Plan.MaxPrune == prune.Limit{}
		case o.Remedy == plan.ForceConflicts, o.Remedy == plan.Recreate, o.Remedy == plan.Adopt, o.Remedy == plan.Prune: // the other remedies lose data
			flags[string(o.Remedy)] = true
		case slices.Contains(secrets.Restorable, o.Ref):
		case o.Op.IsRefusal() || o.Op == plan.OpError:
			impossible = append(impossible, name)
			continue
		}
		wanted = append(wanted, name)
	}
	var arguments []string
	if len(p.steps) == 1 {
		arguments = []string{"--to", strconv.Itoa(p.steps[0].To.Number)}
	}
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		if flags[flag] {
			arguments = append(arguments, flag)
		}
	}
	switch {
	case len(p.compared.Plan.Omitted) > 0 && len(wanted) > 0: // the user's selection stays
		filter := formatFilter(`{"or":[{"newResource":{"kindNames":%[1]s}},{"existingResource":{"kindNames":%[1]s}}]}`, wanted)
		arguments = append(arguments, "--diff-filter", filter)
	case len(impossible) > 0:
		filter := formatFilter(`{"not":{"newResource":{"kindNames":%s}}}`, impossible)
		arguments = append(arguments, "--diff-filter", filter)
	}
	return arguments
}

func formatFilter(format string, names []string) string {
	list, _ := json.Marshal(names) // strings always encode
	return fmt.Sprintf(format, list)
}
