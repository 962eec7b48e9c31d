package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// RuleList has the rules of one caller, phase by phase. Callers differ only in this list, and in their other Inputs.
type RuleList struct {
	// The phases of one object, in their order.
	start     []objectRule // any object, before the comparison
	create    []objectRule // a new object, before its check
	prepare   []objectRule // an existing object. The fields that these rules leave then get their live values
	rewrite   []objectRule // the body to send, of a new or an existing object
	reconcile []objectRule // an existing object, directly before its comparison
	adjust    []objectRule // the operation of an existing object
	guard     []objectRule // the operation of a new or an existing object
	retry     []objectRule // an existing object, which is compared once more if a rule asks for that

	// Revise may rewrite desired objects, or take them out of the run. It sees the selected objects, and no deletions.
	Revise []Rule
	// Admit may refuse writes, before the deletions are planned.
	Admit []Rule
	// Spare is set if the run only deletes what it safely can. A refused deletion then leaves its object over.
	Spare Spare
	// Guards protect objects from pruning. If it is nil, prune.DefaultFilters is used.
	Guards []prune.Filter
	// Gate and SparesClaim are those of deletion.Gate. Policy adds the user's choices.
	Gate        deletion.Policy
	SparesClaim func(claim map[string]any) bool
	// HoldBack returns the changes that must wait for a refused object. It may be nil.
	HoldBack func(context.Context, *plan.Plan, *pods.Reader) (map[*plan.Object]plan.Hold, error)
	// Finish sees the complete plan, and adds the other work of a run.
	Finish []Rule

	// IsAdopted reports whether a manager is a tool that applied the same files earlier. Its fields count as ours.
	IsAdopted func(compare.Author) bool
	// ReadStrategy reads the annotations of an object. An error fails only that object.
	ReadStrategy func(body map[string]any) (rules.Strategy, error)
	// Restarts says for which outdated values the plan restarts workloads.
	Restarts plan.Restarts
	// ChecksCreations asks the server about the new objects, if the run also changes existing ones.
	ChecksCreations bool

	handovers *Handovers
	procedure procedure
}

// ManifestRules returns the list that compares files with the cluster (docs/reference/diff.md).
func ManifestRules() RuleList {
	return RuleList{
		start:  []objectRule{skipRestoredJob, findJobEnd, keepEndedJob},
		create: []objectRule{repeatedItems{}.dropInNew},
		prepare: []objectRule{
			keepKappLabels,                 // selectors and templates keep kapp's labels
			repeatedItems{}.dropInExisting, // a container names a variable or a port twice
			countRestarts,                  // the files lack the count of restarts
			applyRebaseRules,               // the user's rules remove fields, or leave them to the cluster
			leaveReplicas,                  // an autoscaler decides spec.replicas
			leaveExpandedSize,              // a PVC can't shrink
			keepInjected,                   // platforms add items to lists, and replace placeholders
			leaveFilledKeys,                // others fill in the empty keys of a Secret
			keepAddedKeys,                  // controllers add keys to a selector
			acceptRespelled,                // controllers write 1h back as 1h0m0s
			acceptArgoDefaults,             // Argo CD removes defaults from an Application
			leaveStatus,                    // controllers decide a status without a subresource
			revealStatus,                   // a status in the files keeps or shows the live values
			findIgnoredFields,              // the user's rules exclude fields from the comparison
		},
		rewrite: []objectRule{keepSingleWriter},
		reconcile: []objectRule{
			releaseHeadless,    // clusterIP: None has left the files
			takeTrackingMarks,  // --adopt removes the marks of Flux and Argo CD
			takeDeployedFields, // --adopt takes the remaining fields of the files from other deployers
			deriveAccount,      // the server would restore a ServiceAccount from its other name
			derivePolicyTypes,  // the server would keep the types of a NetworkPolicy
		},
		adjust: []objectRule{
			blockHeadless,                     // blocked: the server would ignore that a Service needs an address
			replacement{}.recreateBlocked,     // replaced: it is blocked, and the user allows a replacement
			refuseClaimed,                     // refused: it is new to the record, and another manifest tracks it
			checkUnknownRecord,                // refused: a record in another namespace may track it
			skipOlderDefinition,               // skipped: it is a definition of others that would lose fields in use
			replacement{}.applyUpdateStrategy, // skipped or replaced: its annotation asks for that
			refuseOtherRelease,                // refused: a chart would change the values of another Helm release
		},
		guard: []objectRule{
			respectEnvironments, // refused: another environment has it, and they never had it equal
			refuseTakenOver,     // refused: it is recorded, but another manifest took it over
			markOverwritten,     // an effect: it changes the values of an object that no record has
			rerunLeftJob,        // replaced: a rollback has left it, and it must run again
		},
		retry:        []objectRule{fitPolicyTypes},
		Admit:        []Rule{RefuseWrites(checkOwners)},
		Gate:         deletion.Policy{KeepUsed: true, AdvisesForget: true},
		IsAdopted:    takeover.IsEarlierTool,
		ReadStrategy: rules.StrategyOf,
		procedure:    ownProcedure{predict: dryRunUpdate},
	}
}

// RollbackRules returns the list that compares earlier objects with the cluster.
func RollbackRules() RuleList {
	repeats := repeatedItems{restoresAll: true}
	guarded := replacement{guardsClaims: true}
	l := ManifestRules()
	l.start = []objectRule{findJobEnd}
	l.create = []objectRule{repeats.dropInNew}
	l.prepare = []objectRule{
		keepKappLabels, repeats.dropInExisting, countRestarts, applyRebaseRules, leaveReplicas, keepClaimSize, keepInjected,
		leaveFilledKeys, keepAddedKeys, acceptRespelled, acceptArgoDefaults, leaveStatus, revealStatus, findIgnoredFields,
	}
	l.rewrite = []objectRule{keepSingleWriter}
	l.reconcile = []objectRule{keepHandEdits, releaseHeadless, takeTrackingMarks, takeDeployedFields, deriveAccount, derivePolicyTypes}
	l.adjust = []objectRule{
		blockHeadless, guarded.recreateBlocked, refuseClaimed, checkUnknownRecord, skipOlderDefinition, guarded.applyUpdateStrategy,
	}
	l.guard = []objectRule{respectEnvironments, refuseTakenOver, markOverwritten}
	l.Gate = deletion.Policy{KeepUsed: true, GuardsUpdates: true, KeepsMarkedSecrets: true}
	return l
}

// PackageRules returns the list for application packages. explainForeign returns why an object has another owner, or "".
// A Service stays headless, as with Deckhouse.
func PackageRules(explainForeign func(*plan.Object) string) RuleList {
	l := ManifestRules()
	l.start = []objectRule{findJobEnd, keepEndedJob}
	l.prepare = []objectRule{
		keepKappLabels, repeatedItems{}.dropInExisting, countRestarts, applyRebaseRules, leaveReplicas, leaveExpandedSize,
		keepInjected, keepAddedKeys, acceptRespelled, acceptArgoDefaults, leaveStatus, revealStatus, findIgnoredFields,
	}
	l.rewrite = []objectRule{keepSingleWriter}
	l.reconcile = []objectRule{deriveAccount, derivePolicyTypes}
	l.adjust = []objectRule{
		replacement{}.recreateBlocked, checkUnknownRecord, skipOlderDefinition, replacement{}.applyUpdateStrategy,
		foreignOwner(explainForeign).refuse,
	}
	l.guard = nil
	l.Gate = deletion.Policy{AdvisesForget: true}
	l.Finish = []Rule{NoteBlockedDeletions}
	l.IsAdopted = isAdoptedByPackages
	return l.WithHandovers(Handovers{})
}

// isAdoptedByPackages extends takeover.IsEarlierTool with Helm's server-side applies and kubectl edit.
// Their fields count as the release's own.
func isAdoptedByPackages(a compare.Author) bool {
	if takeover.IsEarlierTool(a) || a.Subresource != "" {
		return a.Subresource == ""
	}
	return a.Manager == "kubectl-edit" || a.IsHelmApply()
}

// AdoptionRules returns the list of state adopt, which changes the owners of fields, and no value.
func AdoptionRules() RuleList {
	l := ManifestRules()
	l.reconcile = []objectRule{releaseHeadless, takeDeployedFields, deriveAccount, derivePolicyTypes}
	l.adjust = []objectRule{
		blockHeadless, replacement{}.recreateBlocked, refuseClaimed, skipOlderDefinition, replacement{}.applyUpdateStrategy,
	}
	l.Admit = append(l.Admit, RefuseWrites(checkAdoption))
	return l
}

// HelmDriftRules returns the list that finds the edits since Helm's last write. It sends no dry run, see helm_edits.go.
func HelmDriftRules() RuleList {
	l := ManifestRules()
	l.reconcile = nil
	l.adjust = []objectRule{replacement{}.applyUpdateStrategy}
	l.retry = nil
	l.procedure = ownProcedure{predict: predictWithoutDryRun}
	return l
}

// WithHandovers returns the list of a run that may stop a workload before its successor starts.
func (l RuleList) WithHandovers(h Handovers) RuleList {
	l.handovers = &h
	l.create = append(slices.Clip(l.create), createSingleWriter)
	l.retry = append(slices.Clip(l.retry), h.chooseStrategy)
	return l
}
