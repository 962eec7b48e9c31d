package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Comparison compares records with live objects.
type Comparison struct {
	Client *cluster.Client
	Rules  *rules.Config
	// Hasher has the key for the hashes in the records.
	Hasher mask.Hasher
	// ToolVersion is the version of this program.
	ToolVersion string
	// ShowAdded doesn't mask the values of fields that were added by hand.
	ShowAdded bool
	// Masker is that of the run.
	Masker mask.Masker
	// AddedRemedy is report.AddedField.Remedy.
	AddedRemedy string
}

// Snapshot has the live objects that Comparison.Drift needs. All records share its requests.
type Snapshot struct {
	untouched untouchedObjects
	live      map[state.Key]Found
	pods      *pods.Reader
}

// ReadSnapshot reads the objects of records that may have drifted. It only fails if the context ends.
func ReadSnapshot(ctx context.Context, c Client, records []*state.Record, config *rules.Config) (*Snapshot, error) {
	untouched, err := findUntouched(ctx, c, records, config)
	if err != nil {
		return nil, err
	}
	var entries []state.Entry
	for _, rec := range records {
		entries = append(entries, rec.Without(untouched[rec]).Entries...)
		entries = append(entries, slice.Filter(listUncounted(rec), func(e state.Entry) bool { return untouched[rec][e.Key.Ref()] })...)
	}
	live, err := Live(ctx, c, entries, records...)
	if err != nil {
		return nil, err
	}
	return &Snapshot{untouched: untouched, live: live, pods: pods.NewReader(c)}, nil
}

// Drift compares one record of a snapshot with the live objects. If some objects can't be compared,
// it returns an error that lists them, together with the result for the others.
func (c Comparison) Drift(ctx context.Context, rec *state.Record, snapshot *Snapshot) (facts.ManifestDrift, error) {
	drift, err := c.DriftFrom(ctx, rec.Without(snapshot.untouched[rec]), snapshot.live)
	slices.SortStableFunc(drift.Objects, func(a, b facts.DriftedObject) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), cmp.Compare(a.Resource.String(), b.Resource.String()))
	})
	if drift.HashOnly > 0 {
		note := fmt.Sprintf("the record has only the last applied hash for %s: unlisted objects match their hash",
			wording.Count(drift.HashOnly, "object"))
		drift.Notes = slices.Concat(rec.Notes, []string{note}, drift.Notes)
	}
	scaled := c.FindScaled(ctx, snapshot.pods, rec, snapshot.live)
	for _, e := range rec.Entries {
		text := scaled[e.Key]
		if text != "" {
			drift.Notes = append(drift.Notes, fmt.Sprintf("%s is %s", e.Key.Ref(), text))
		}
	}
	return drift, err
}

// DriftFrom compares a record with live objects that the caller has read. Its result isn't sorted.
func (c Comparison) DriftFrom(
	ctx context.Context, rec *state.Record, live map[state.Key]Found,
) (facts.ManifestDrift, error) {
	desired, hashed := ToDesired(rec, live, c.Hasher)
	var out facts.ManifestDrift
	compareErr := c.compareBodies(ctx, rec, desired, live, &out)
	if err := c.compareHashes(ctx, rec, hashed, live, &out); err != nil {
		return facts.ManifestDrift{}, err
	}
	for _, e := range hashed {
		if e.ContentHash != "" {
			out.HashOnly++
		}
	}
	return out, compareErr
}

// HasHashedValues reports whether the record only has hashes for some values of an
// entry.
func HasHashedValues(e state.Entry) bool {
	return e.Key.Ref().GroupKind() == kinds.Secret || len(e.Hidden) > 0 || e.Secrecy == state.HiddenUnread
}

// compareBodies plans an apply of the last applied objects. An object has drifted if
// the plan would change it. The error lists objects that couldn't be compared.
func (c Comparison) compareBodies(
	ctx context.Context,
	rec *state.Record,
	desired []object.Object,
	live map[state.Key]Found,
	out *facts.ManifestDrift,
) error {
	policy := c.newPolicy(rec)
	if rec.IsOfHelm {
		c.Masker = c.Masker.With(listLiveWithSecrets(rec, live)...)
	}
	settings := planner.Planner{Cluster: c.Client, Policy: policy, Hasher: c.Hasher, Masker: c.Masker, ToolVersion: c.ToolVersion}
	inputs := planner.Inputs{RuleList: planner.ManifestRules()}
	if rec.IsOfHelm {
		inputs.RuleList = planner.HelmDriftRules()
	}
	inputs.Live = map[object.Ref]*unstructured.Unstructured{}
	for _, e := range rec.Entries {
		inputs.Live[e.Key.Ref()] = live[e.Key].Object
	}
	inputs.Manifests = []planner.Input{{
		Manifest:         rec.Manifest,
		Objects:          desired,
		Record:           c.asApplied(rec, desired),
		DefaultNamespace: rec.DefaultNamespace,
	}}
	current, err := settings.Plan(ctx, inputs)
	if err != nil {
		return err
	}
	out.Notes = current.Remarks.Notes().Messages()
	for i, shown := range report.New(plan.NewReview(current.Plan), current.Plan.Masker).Objects {
		o := current.Objects[i]
		added := c.maskAdded(o)
		out.Added = append(out.Added, added...)
		status := ClassifyDrift(shown)
		isRemovedJob := o.Live == nil && o.Past.JobEnd != ""
		if status == "" || isRemovedJob || o.IsRemovedFromFiles() || o.Op == plan.OpError {
			continue
		}
		entry, _ := rec.Find(o.Ref)
		found := facts.DriftedObject{
			Key:        o.Key,
			Resource:   facts.NewResource(o.Key),
			Status:     status,
			StoredHash: entry.ContentHash,
			Planned:    shown,
			Added:      added,
		}
		found.LiveHash = c.liveHash(entry, o.Live)
		if isUnrecordedWrite(rec, o) {
			found.Status = Undecided
			found.Reason = UnrecordedRun
			found.Planned = report.Object{}
		}
		found.Differences = found.Planned.Differences
		out.Objects = append(out.Objects, found)
	}
	return errors.Join(current.Failed()...)
}

func (c Comparison) newPolicy(rec *state.Record) planner.Policy {
	policy := planner.ManifestPolicy()
	policy.Rules = c.Rules
	policy.Refresh = true
	policy.FieldManager = fieldManager(rec)
	policy.IgnoreSchema = rec.IsOfHelm // Helm has applied them
	return policy
}

// listLiveWithSecrets returns the live objects of the entries with secret values.
func listLiveWithSecrets(rec *state.Record, live map[state.Key]Found) (bodies []map[string]any) {
	for _, e := range rec.Entries {
		if HasHashedValues(e) && live[e.Key].Object != nil {
			bodies = append(bodies, live[e.Key].Object.Object)
		}
	}
	return bodies
}

// UnrecordedRun is the reason why the writes of a run don't count as drift. A run only records them at its end.
const UnrecordedRun = "a run is underway or was killed"

// isUnrecordedWrite reports whether only a run of this tool has changed or deleted an object.
func isUnrecordedWrite(rec *state.Record, o *plan.Object) bool {
	if o.Op == plan.OpCreate {
		return rec.LastRun.Result == state.ResultRunning
	}
	isChange := func(d plan.Difference) bool { return d.Verdict == plan.VerdictChange }
	return rec.LastRun.MayHideWrites() &&
		slices.ContainsFunc(o.Differences, isChange) &&
		!slices.ContainsFunc(o.Differences, plan.Difference.IsForeign)
}

// asApplied returns a copy of the record whose hashes match the desired objects. These have
// stand-ins for secret values that have drifted, which the plan must not mistake for changed files.
func (c Comparison) asApplied(rec *state.Record, desired []object.Object) *state.Record {
	bodies := map[object.Ref]map[string]any{}
	for _, o := range desired {
		bodies[o.Ref()] = o.Body
	}
	out := rec.Without(nil)
	for i, e := range out.Entries {
		out.Entries[i].IsLeft = false // only an apply runs it again
		body := bodies[e.Key.Ref()]
		if body != nil && HasHashedValues(e) {
			if hash, err := c.Hasher.Content(body); err == nil { // without the key, no value can be compared
				out.Entries[i].ContentHash = hash
			}
		}
	}
	return out
}

// compareHashes compares the objects for which the record only has a hash.
func (c Comparison) compareHashes(
	ctx context.Context,
	rec *state.Record,
	entries []state.Entry,
	live map[state.Key]Found,
	out *facts.ManifestDrift,
) error {
	hashed := c.newHashed(rec)
	for _, e := range entries {
		found := live[e.Key]
		o := facts.DriftedObject{
			Key:        e.Key,
			Resource:   facts.NewResource(e.Key),
			Status:     Undecided,
			StoredHash: e.ContentHash,
		}
		switch {
		case found.Err != nil:
			o.Reason = found.Err.Error()
		case found.Object == nil && e.ContentHash == "":
			o.Status = Announced
			o.Reason = "a run planned to create the object, but may not have done so"
			if !rec.IsOfHelm {
				o.Reason += "; the next apply creates it or drops it from the record"
			}
		case found.Object == nil && e.RanBefore == e.ContentHash:
			continue
		case found.Object == nil:
			o.Status = Gone
		default:
			same, reason, err := hashed.IsUnchanged(ctx, found.Mapping, found.Object, e)
			if same {
				var list []report.AddedField
				list, err = c.FindAdded(ctx, rec, e, found)
				out.Added = append(out.Added, list...)
			}
			if err != nil && ctx.Err() != nil {
				return err
			}
			if same && err == nil {
				continue
			}
			o.LiveHash = c.liveHash(e, found.Object.Object)
			o.Reason = reason
			if err != nil {
				o.Reason = err.Error()
			}
		}
		out.Objects = append(out.Objects, o)
	}
	return nil
}

// liveHash returns the hash that the record would have for the live object.
func (c Comparison) liveHash(e state.Entry, live map[string]any) string {
	return LiveHash(e, live, c.Hasher, rules.HiddenBy(c.Rules))
}
