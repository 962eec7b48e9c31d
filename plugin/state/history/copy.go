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
	destination := newSecret(client, to)
	destination.partBytes = source.partBytes
	own, err := source.readOwn(ctx)
	if err == nil || errors.Is(err, ErrDamaged) {
		_, err = destination.readOwn(ctx)
	}
	if err == nil || errors.Is(err, ErrDamaged) {
		err = destination.replace(ctx, own)
	}
	if err != nil {
		return fmt.Errorf("copying the history to Secret %s/%s: %w", to.RecordNamespace, destination.name(0), err)
	}
	return nil
}
