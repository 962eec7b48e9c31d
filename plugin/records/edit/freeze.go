package edit

import (
	"cmp"
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Freeze stores the mark that stops deployments. An empty message removes it.
func Freeze(ctx context.Context, lookup *records.Lookup, rec *state.Record, message string) error {
	var mark *state.Freeze
	if message != "" {
		user, _ := lookup.Client.Username(ctx) // the local name stands in
		who := lookup.Loader.Identity
		mark = &state.Freeze{
			User:    cmp.Or(user, who.User),
			Time:    lookup.Loader.Clock.Now().UTC().Truncate(time.Second),
			Message: lookup.Loader.Masker(false).Scrub(message),
			JobURL:  who.JobURL,
		}
	}
	return lookup.Store.SetFreeze(ctx, rec, mark)
}
