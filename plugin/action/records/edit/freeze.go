package edit

import (
	"cmp"
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// NewFreeze returns the user's mark that stops deployments.
func NewFreeze(ctx context.Context, lookup *records.Lookup, message string) *state.Freeze {
	user, _ := lookup.Client.Username(ctx) // the local name stands in
	who := lookup.Loader.Identity
	return &state.Freeze{
		User:    cmp.Or(user, who.User),
		Time:    lookup.Loader.Clock.Now().UTC().Truncate(time.Second),
		Message: lookup.Loader.Masker(false).Scrub(message),
		JobURL:  who.JobURL,
	}
}
