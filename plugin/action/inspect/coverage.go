package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// CheckNamed returns an error for each manifest that the user has named, and that has no selected record. Such a name
// or -n is often mistyped. It also names Helm's unreadable releases. Call it after the records were read.
func (r *Set) CheckNamed(ctx context.Context) []error {
	missing := slices.Clone(r.gaps)
	for _, name := range r.Loaded.Source.Manifests {
		selected := slice.Filter(r.Records, func(at state.Address) bool { return at.Manifest == name })
		switch {
		case len(selected) == 0:
			missing = append(missing, fmt.Errorf("manifest %s has no record in namespace %s: check -n, or omit it%s",
				name, r.namespace, r.SuggestHelm(ctx, name)))
		case r.unrecorded.HasAny(selected...):
			missing = append(missing, fmt.Errorf("manifest %s has no record. `%s` shows the recorded manifests%s",
				name, r.Commands().Plugin("state", "list"), r.SuggestHelm(ctx, name)))
		}
	}
	return missing
}

// RequireNamed returns an error if the user has named a manifest or release without a record. Call it after the records
// were read.
func (r *Set) RequireNamed(ctx context.Context) error {
	if !r.hasNames {
		return nil
	}
	return errors.Join(r.CheckNamed(ctx)...)
}

// IsEmpty reports whether no selected record exists. Call it after the records were read.
func (r *Set) IsEmpty() bool { return r.unrecorded.HasAll(r.Records...) }

// CountLeftOut returns the number of recorded objects that -n has filtered out. It omits the records that the user
// may not read.
func (r *Set) CountLeftOut(ctx context.Context) int {
	if r.Filter.Namespace == "" || r.Filter.Object != "" {
		return 0
	}
	count := 0
	for _, at := range slices.Concat(r.Records, r.skipped) {
		rec, err := r.source.Read(ctx, at)
		if err != nil {
			r.Loader.Note("not counted: the objects of manifest %s, whose record can't be read", at)
			continue
		}
		rec = r.withoutOthers(rec)
		count += len(rec.Entries) - len(r.Filter.Of(ctx, r.Client, rec).Entries)
	}
	return count
}

// DescribeEmpty explains a result without any record.
func (r *Set) DescribeEmpty(ctx context.Context) string {
	name := r.Client.Context().Context
	switch {
	case r.isOfHelm:
		return fmt.Sprintf("No Helm releases in context %q.", name)
	case r.environment != "":
		return fmt.Sprintf("No records of environment %s in context %q.", r.environment, name)
	case len(r.Records) > 0: // the cluster may have records of other projects
		return fmt.Sprintf("No records of these manifests in context %q.", name)
	}
	return fmt.Sprintf("No records in context %q. `%s` creates one%s.", name, r.Commands().Plugin("apply"), r.SuggestHelm(ctx))
}
