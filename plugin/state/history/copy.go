package history

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Copy replaces the history of one record with that of another. A damaged one counts as empty.
// The caller holds both locks.
func Copy(ctx context.Context, client state.Client, from, to *state.Record) error {
	source := newSecret(client, from)
	target := newSecret(client, to)
	target.partBytes = source.partBytes
	own, err := source.readOwn(ctx)
	if err == nil || errors.Is(err, ErrDamaged) {
		_, err = target.readOwn(ctx)
	}
	if err == nil || errors.Is(err, ErrDamaged) {
		err = target.replace(ctx, own)
	}
	if err != nil {
		return fmt.Errorf("copying the history to Secret %s/%s: %w", to.Home, target.name(0), err)
	}
	return nil
}
