package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"helm.sh/helm/v4/pkg/release/common"
)

// record holds the revisions of a release from the application's namespace, checked against
// the controller's own data.
type record struct {
	store
	id   identity
	seal seal
	// revisions are the accepted revisions, oldest first. The Secret of the newest one may
	// be missing.
	revisions []*Revision
	// others are the remaining Secrets of the release. They are ignored.
	others   []*Revision
	warnings []string
	// confined means that the content of the revisions was read, and that objects they must
	// not change were removed.
	confined bool
}

// maxUnsignedRevision limits the number of a revision without a valid signature, so that higher
// numbers remain for the next ones.
const maxUnsignedRevision = 1 << 40

// record reads the revisions of a release without their objects.
func (s *Service) record(ctx context.Context, id identity) (*record, error) {
	r := &record{store: s.store(), id: id}
	var err error
	r.seal, err = r.index.open(ctx, id.name)
	if err != nil {
		return nil, err
	}
	all, err := r.list(ctx, id)
	if err != nil {
		return nil, err
	}
	for _, one := range all {
		one.trust = r.seal.verifyMetadata(one.stored)
		if one.trust == refused || (one.trust == claimed && one.Number > maxUnsignedRevision) {
			r.others = append(r.others, one)
		} else {
			r.revisions = append(r.revisions, one)
		}
	}
	last := latest(r.revisions)
	if r.seal.signs() && (last == nil || last.Number < r.seal.number) {
		r.revisions = append(r.revisions, r.newPlaceholder(r.seal.number))
	}
	for _, one := range r.others {
		if r.hasNewerIgnored(one) {
			r.refuse(one)
		}
	}
	return r, nil
}

// hasNewerIgnored reports whether an ignored revision is at least as new as the newest accepted
// one. Older ones don't matter.
func (r *record) hasNewerIgnored(one *Revision) bool {
	last := latest(r.revisions)
	return last == nil || one.Number >= last.Number
}

// newPlaceholder returns a placeholder for a revision that can't be read.
func (r *record) newPlaceholder(number int) *Revision {
	return &Revision{
		Namespace: r.id.namespace,
		Name:      r.id.name,
		Number:    number,
		Status:    statusMissing,
		trust:     claimed,
		loaded:    true,
	}
}

func (r *record) refuse(one *Revision) {
	r.warnings = append(r.warnings, fmt.Sprintf(
		"Secret %s/%s isn't a release record that this controller wrote: it is ignored, and the next upgrade deletes it. To change the release, change its Application",
		one.Namespace, one.stored.GetName()))
}

// load reads the objects of all revisions whose objects may be in the cluster. It removes
// those that they must not change.
func (r *record) load(ctx context.Context) error {
	for !r.confined {
		at := slices.IndexFunc(r.revisions, func(one *Revision) bool {
			return !one.loaded && slices.Contains(possiblyLive(r.revisions), one)
		})
		if at < 0 {
			r.confined = true
			return r.confine(ctx)
		}
		one := r.revisions[at]
		err := r.store.load(ctx, r.seal, one)
		if err != nil && !errors.Is(err, errContent) {
			return err
		}
		if err != nil {
			r.refuse(one)
			r.others = append(r.others, one)
			slices.SortFunc(r.others, func(a, b *Revision) int { return cmp.Compare(a.Number, b.Number) })
			r.revisions[at] = r.newPlaceholder(one.Number)
		}
	}
	return nil
}

// reserveRevision records a revision as the newest one before it is written. After the first claim,
// only signed revisions are accepted.
func (r *record) reserveRevision(ctx context.Context, number int) error {
	next, err := r.index.assignEpoch(ctx, r.seal)
	if err != nil {
		return err
	}
	next.number = number
	if !r.seal.signs() && next.signs() {
		for _, one := range possiblyLive(r.revisions) {
			if one.stored == nil {
				continue
			}
			if err := r.sign(ctx, next, one); err != nil {
				return err
			}
		}
	}
	if err := r.index.setEntry(ctx, r.id.name, r.seal, next); err != nil {
		return err
	}
	r.seal = next
	return nil
}

// add writes the next revision. It deletes ignored revisions that are newer.
func (r *record) add(ctx context.Context, one *Revision) error {
	if err := r.reserveRevision(ctx, one.Number); err != nil {
		return err
	}
	for i := len(r.others) - 1; i >= 0 && r.hasNewerIgnored(r.others[i]); i-- {
		if err := r.remove(ctx, r.others[i]); err != nil {
			return err
		}
		r.others = r.others[:i]
	}
	err := r.create(ctx, r.seal, one)
	for tries := 0; tries < maxSkippedRevisions && errors.Is(err, errTaken) && r.isSquatted(ctx, one); tries++ {
		one.Number++
		if err = r.reserveRevision(ctx, one.Number); err == nil {
			err = r.create(ctx, r.seal, one)
		}
	}
	if err == nil {
		r.revisions = append(r.revisions, one)
	}
	return err
}

// maxSkippedRevisions limits how many numbers are skipped because another user's Secrets have these
// names.
const maxSkippedRevisions = 20

// isSquatted reports whether the name of a new revision is taken by a Secret that this
// controller didn't write. Such a Secret may lack the labels of a revision, so it isn't
// found and deleted like one.
func (r *record) isSquatted(ctx context.Context, one *Revision) bool {
	secret, err := r.cluster.Get(ctx, secrets(), one.Namespace, secretName(one.Name, one.Number))
	return err == nil && r.seal.verifyMetadata(secret) == refused
}

// setStatus changes the status of a revision. A revision that can't be read is deleted instead.
func (r *record) setStatus(ctx context.Context, one *Revision, status common.Status, description string) error {
	if one.stored == nil {
		one.Status = status
		return nil
	}
	if !one.loaded {
		err := r.store.load(ctx, r.seal, one)
		if errors.Is(err, errContent) {
			return r.remove(ctx, one)
		}
		if err != nil {
			return err
		}
	}
	return r.store.setStatus(ctx, r.seal, one, status, description)
}

// deleteOldest deletes the oldest revisions until at most the given number remains. Failed
// revisions count too. The deployed one is always kept.
func (r *record) deleteOldest(ctx context.Context, maxRevisions int) error {
	for len(r.others) > 0 && len(r.revisions)+len(r.others) > maxRevisions {
		if err := r.remove(ctx, r.others[0]); err != nil {
			return err
		}
		r.others = r.others[1:]
	}
	for i := 0; len(r.revisions) > maxRevisions && i < len(r.revisions)-1; {
		if r.revisions[i].Deployed() {
			i++
			continue
		}
		if err := r.remove(ctx, r.revisions[i]); err != nil {
			return err
		}
		r.revisions = slices.Delete(r.revisions, i, i+1)
	}
	return nil
}

// deleteAll deletes the record. The newest revision is deleted last, because it shows that the
// uninstall isn't complete.
func (r *record) deleteAll(ctx context.Context) error {
	for _, one := range append(slices.Clone(r.others), r.revisions...) {
		if err := r.remove(ctx, one); err != nil {
			return err
		}
	}
	return r.index.deleteEntry(ctx, r.id.name, r.seal)
}
