package secrethistory

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxRecountTime is how long StoreWaiting waits for a quota to notice the Secrets that the run has deleted.
const maxRecountTime = 3 * time.Second

// Keeper keeps the earlier values of one record during a run. Values without room wait in its memory until the run
// ends. Its methods can be called concurrently.
type Keeper struct {
	Store
	Clock clock.Clock

	mu sync.Mutex
	// waiting has the values without room, by namespace.
	waiting map[string]mask.Originals
}

// Read returns the stored and the waiting values of a namespace.
func (k *Keeper) Read(ctx context.Context, namespace string) (mask.Originals, error) {
	stored, _, err := k.get(ctx, namespace)
	if err != nil {
		return nil, k.describe(namespace, err)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	maps.Copy(stored, k.waiting[namespace])
	return k.Hasher.Verify(stored), nil
}

// Keep stores the values that the replacements remove, if the last good revisions have them. It also stores the
// overwritten values of others, which are given by namespace.
func (k *Keeper) Keep(
	ctx context.Context, past *history.History, replacements map[object.Ref]Replacement, overwritten map[string]mask.Originals,
) error {
	lost, err := k.findReplacedValues(past, replacements)
	if err != nil {
		return err
	}
	for namespace, values := range overwritten {
		values = maps.Clone(values)
		maps.Copy(values, lost[namespace])
		lost[namespace] = values
	}
	ages := sync.OnceValue(past.ListHashAges)
	return k.forEach(sets.KeySet(lost), func(namespace string) error {
		dropped, err := k.add(ctx, namespace, lost[namespace], ages)
		if isQuotaExceeded(err) {
			k.wait(namespace, lost[namespace])
			return nil
		}
		k.wait(namespace, dropped)
		return err
	})
}

func (k *Keeper) wait(namespace string, values mask.Originals) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.waiting == nil {
		k.waiting = map[string]mask.Originals{}
	}
	if k.waiting[namespace] == nil {
		k.waiting[namespace] = mask.Originals{}
	}
	maps.Copy(k.waiting[namespace], values)
}

// giveWay deletes the Secret of a namespace, and lets its values wait. It reports whether there was a Secret.
func (k *Keeper) giveWay(ctx context.Context, namespace string) (bool, error) {
	stored, live, err := k.get(ctx, namespace)
	if err != nil {
		return false, k.describe(namespace, err)
	}
	if live == nil {
		return false, nil
	}
	k.wait(namespace, stored)
	if err := k.put(ctx, namespace, live, nil); err != nil {
		return false, k.describe(namespace, err)
	}
	return true, nil
}

// Trim is like that of Store, and also removes waiting values.
func (k *Keeper) Trim(
	ctx context.Context, past *history.History, namespaces sets.Set[string], isRecordLive bool,
) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	for namespace, values := range k.waiting {
		if len(values) > 0 && len(k.Hasher.Key) > 0 {
			keepOnly(values, listNeededHashes(past, sets.New(namespace), isRecordLive)[namespace])
		}
	}
	return k.Store.Trim(ctx, past, namespaces, isRecordLive)
}

// StoreWaiting stores the waiting values at the end of a run. It returns an error if some still have no room.
func (k *Keeper) StoreWaiting(ctx context.Context, past *history.History) error {
	k.mu.Lock()
	waiting := k.waiting
	k.waiting = nil
	k.mu.Unlock()
	ages := sync.OnceValue(past.ListHashAges)
	return k.forEach(sets.KeySet(waiting), func(namespace string) error {
		if len(waiting[namespace]) == 0 {
			return nil
		}
		return repeatWhileQuotaIsExceeded(ctx, k.Clock, k.Clock.Now().Add(maxRecountTime), func() error {
			dropped, err := k.add(ctx, namespace, waiting[namespace], ages)
			if err == nil && len(dropped) > 0 {
				return fmt.Errorf("it is too large for %s", wording.Count(len(dropped), "more value"))
			}
			return err
		})
	})
}
