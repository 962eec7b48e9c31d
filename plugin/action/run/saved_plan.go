package run

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// PlanKeyVariable is an environment variable with the secret key for the hashes in a saved plan.
// The default is the hash key of the cluster.
const PlanKeyVariable = "TAZUNA_PLAN_KEY"

// minPlanKey is the minimum length of this key in bytes. An attacker who guesses a short key could
// also guess the hashed values of Secrets.
const minPlanKey = 16

// SavedPlan is a saved plan that the plan of a run must match.
type SavedPlan struct {
	File *saved.File
	Path string
}

// Save writes the plan to a file for a later run. flags are the flags that affect the plan. No object
// of the plan may have failed.
func (p *ReleasePlan) Save(ctx context.Context, path string, flags map[string][]string) error {
	if err := p.compared.conn.loaded.NeedRecord(); err != nil {
		return err
	}
	f, err := p.files.makePlanFile(ctx, p.Review, flags, nil)
	if err != nil {
		return err
	}
	return saved.Write(path, f)
}

// makePlanFile returns the content of a plan file. keyFrom is the required source of the hash key; nil
// allows any source.
func (f *builtFiles) makePlanFile(
	ctx context.Context, p *plan.Review, flags map[string][]string, keyFrom *saved.KeySource,
) (*saved.File, error) {
	key, from, err := planKey(f.conn.loader, f.set.hasher, keyFrom)
	if err != nil {
		return nil, err
	}
	uid, err := f.conn.client.ClusterUID(ctx)
	if err != nil {
		return nil, err
	}
	file, err := saved.Make(p, saved.Digester{Key: key, Masker: f.set.masker(false)}, saved.About{
		Created:     f.conn.loader.Clock.Now(),
		ToolVersion: f.conn.loader.Version,
		ClusterUID:  uid,
		Flags:       flags,
		KeyedBy:     from,
		Hooks:       f.releases().HooksToSave(p.Plan),
		Releases:    f.releases().ToSave(),
	})
	if errors.Is(err, saved.ErrNoKey) {
		return nil, fmt.Errorf("the plan can't be saved: %w. The cluster has no hash key until the first apply of a secret value: set %s to a secret of at least %d bytes, both here and for apply",
			err, PlanKeyVariable, minPlanKey)
	}
	if err != nil {
		return nil, err
	}
	file.Values = hashValues(f.conn.loaded.Overrides, key)
	file.Images = f.images.list
	return file, nil
}

// planKey returns the hash key for a saved plan and its source. required is the source to use. If
// it is nil, the environment is preferred to the cluster.
func planKey(loader *input.Loader, hasher mask.Hasher, required *saved.KeySource) ([]byte, saved.KeySource, error) {
	secret := loader.Getenv(PlanKeyVariable)
	from := saved.KeyNone
	switch {
	case required != nil:
		from = *required
	case secret != "":
		from = saved.KeyEnvironment
	case len(hasher.Key) > 0:
		from = saved.KeyCluster
	}
	switch {
	case from == saved.KeyEnvironment && len(secret) < minPlanKey:
		return nil, from, fmt.Errorf("%s: wanted the plan's secret key of at least %d bytes, found %d",
			PlanKeyVariable, minPlanKey, len(secret))
	case from == saved.KeyEnvironment:
		return saved.NewKey([]byte(secret)), from, nil
	case from == saved.KeyCluster && len(hasher.Key) == 0:
		return nil, from, errors.New("the plan was saved with the cluster's hash key, which can't be read now")
	case from == saved.KeyCluster:
		return saved.NewKey(hasher.Key), from, nil
	default:
		return nil, from, nil
	}
}

// check returns an obstacle if a plan differs from the saved one.
func (s *SavedPlan) check(ctx context.Context, f *builtFiles, p *plan.Review) (plan.Obstacles, error) {
	uid, err := f.conn.client.ClusterUID(ctx)
	if err != nil {
		return nil, err
	}
	// Compare the clusters first, since another cluster has another hash key.
	other := s.File.Cluster.DescribeMismatch(saved.NewCluster(p.Plan, uid))
	if other != "" {
		return s.describeOutdated(other), nil
	}
	if p.DeletionExcess != "" { // a new plan wouldn't help
		return refuseSavedPlan(fmt.Sprintf("the plan in %s is refused, because %s", s.Path, p.DeletionExcess)), nil
	}
	current, err := f.makePlanFile(ctx, p, s.File.Flags, &s.File.KeyedBy)
	if err != nil {
		return nil, err
	}
	if err := s.checkValues(current.Values); err != nil {
		return nil, err
	}
	changes := saved.Changes(s.File, current)
	if len(changes) == 0 {
		changes, err = s.listDroppedDeletions(ctx, f.conn, current)
	}
	if err != nil || len(changes) == 0 {
		return nil, err
	}
	return s.describeMismatch(current, changes), nil
}

// listDroppedDeletions names the saved deletions that a plan lacks, unless the object is already deleted.
func (s *SavedPlan) listDroppedDeletions(ctx context.Context, conn *connection, current *saved.File) (changes []string, _ error) {
	entries := saved.ListDroppedDeletions(s.File, current)
	live, err := inventory.Live(ctx, conn.client, entries)
	if err != nil {
		return nil, fmt.Errorf("check the deletions of %s: %w", s.Path, err)
	}
	for _, e := range entries {
		found := live[e.Key]
		_, isUnserved := errors.AsType[*cluster.ErrNoKind](found.Err) // the plan has deleted its CRD too
		if found.Err != nil && !isUnserved {
			return nil, fmt.Errorf("check the deletion of %s in %s: %w", e.Key.Ref(), s.Path, found.Err)
		}
		if found.Object != nil && found.Object.GetDeletionTimestamp() == nil {
			changes = append(changes, e.Key.Ref().String()+": it was to be deleted and would now stay")
		}
	}
	return changes, nil
}

// describeMismatch names both builds if they differ, since another build may plan the same files otherwise.
func (s *SavedPlan) describeMismatch(current *saved.File, changes []string) plan.Obstacles {
	if s.File.ToolVersion == current.ToolVersion {
		return s.describeOutdated(changes...)
	}
	return refuseSavedPlan(fmt.Sprintf("the plan in %s was saved by another build and doesn't match. "+
		"That build is %q, and this one is %q. Save a new plan with this build:\n%s",
		s.Path, s.File.ToolVersion, current.ToolVersion, strings.Join(changes, "\n")))
}

func (s *SavedPlan) describeOutdated(changes ...string) plan.Obstacles {
	return refuseSavedPlan(fmt.Sprintf("the plan in %s is out of date. Save a new plan:\n%s", s.Path, strings.Join(changes, "\n")))
}

func refuseSavedPlan(message string) plan.Obstacles {
	return plan.Obstacles{{Type: plan.ObstacleSavedPlan, Message: message}}
}

// digest returns a hash of the saved plan for the record; empty without a saved plan.
func (s *SavedPlan) digest() string {
	if s == nil {
		return ""
	}
	hash := sha256.New()
	for _, object := range s.File.Objects {
		fmt.Fprintf(hash, "%q\n", []string{object.Input, object.Seen, object.Intent})
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// releases returns how the charts were rendered for the saved plan; nil without a saved plan.
func (s *SavedPlan) releases() []saved.Release {
	if s == nil {
		return nil
	}
	return s.File.Releases
}
