package history

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Copy replaces the history of one manifest with that of another. The caller holds both locks.
func Copy(ctx context.Context, client state.Client, from, to *state.Record) error {
	source, target := newSecret(client, from), newSecret(client, to)
	target.partBytes = source.partBytes
	err := source.fetch(ctx)
	if err == nil {
		if err = target.fetch(ctx); errors.Is(err, ErrDamaged) {
			err = nil
		}
	}
	switch {
	case err == nil && len(source.packed) == 0:
		err = target.delete(ctx)
	case err == nil:
		err = target.write(ctx, source.packed)
	}
	if err != nil {
		return fmt.Errorf("copying the history to Secret %s/%s: %w", state.Namespace, target.name(0), err)
	}
	return nil
}
