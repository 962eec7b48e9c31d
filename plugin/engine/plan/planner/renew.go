package planner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// WithRenewals applies kapp's annotations nonce and renew-duration. Call it before WithVersions.
func (p Planner) WithRenewals(ctx context.Context, in Input, now time.Time) (Input, error) {
	if in.Unselected || !slices.ContainsFunc(in.Objects, rules.Renews) {
		return in, nil
	}
	existing, err := findExistingVersions(ctx, p.Cluster, in)
	if err != nil {
		return in, err
	}
	in.Objects = slices.Clone(in.Objects)
	for i, o := range in.Objects {
		if !rules.Renews(o) {
			continue
		}
		live, err := getNewest(ctx, p.Cluster, o, existing)
		if err == nil {
			in.Objects[i], err = rules.Renewed(o, live, now)
		}
		if err != nil {
			return in, fmt.Errorf("%s: %s: %w", o.Origin, o.Ref(), err)
		}
	}
	return in, nil
}

// getNewest returns the live object or its newest version, or nil if neither exists.
func getNewest(ctx context.Context, c Reader, o object.Object, existing []object.Ref) (map[string]any, error) {
	ref := o.Ref()
	highest := -1
	for _, version := range existing {
		name, n, ok := rules.SplitVersion(version.Name)
		base := version
		base.Name = name
		if ok && n > highest && base == o.Ref() && rules.IsVersioned(o) {
			ref = version
			highest = n
		}
	}
	m, err := c.Mapping(ctx, ref.GroupKind(), o.GVK().Version)
	if err != nil {
		return nil, nil //nolint:nilerr // the plan reports kinds that aren't served
	}
	live, err := getOne(ctx, c, m, ref)
	if live == nil {
		return nil, err
	}
	return live.Object, err
}
