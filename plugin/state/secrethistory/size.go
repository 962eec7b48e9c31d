package secrethistory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Add stores values in a namespace at once. It fails unless all of them fit.
func (s Store) Add(ctx context.Context, past *history.History, namespace string, values mask.Originals) error {
	ages := past.ListHashAges()
	for hash := range values {
		ages[hash] = math.MaxInt // they must not displace stored values
	}
	dropped, err := s.add(ctx, namespace, values, func() map[string]int { return ages })
	if err == nil && len(dropped) > 0 {
		err = fmt.Errorf("it is too large for %s", wording.Count(len(dropped), "more value"))
	}
	return s.describe(namespace, err)
}

// add stores further values in the Secret of a namespace. It returns the old and the new values that don't fit.
// ages returns the result of history.History.ListHashAges.
func (s Store) add(
	ctx context.Context, namespace string, more mask.Originals, ages func() map[string]int,
) (mask.Originals, error) {
	before, live, err := s.get(ctx, namespace)
	if err != nil {
		return nil, err
	}
	values := maps.Clone(before)
	maps.Copy(values, more)
	dropped := mask.Originals{}
	maxBytes := corev1.MaxSecretSize
	for {
		if countBytes(values) > maxBytes {
			maps.Copy(dropped, shrink(values, maxBytes, ages()))
		}
		if maps.EqualFunc(before, values, slices.Equal) {
			return dropped, nil
		}
		err := s.put(ctx, namespace, live, values)
		if !apierrors.IsRequestEntityTooLargeError(err) || len(values) == 0 {
			return dropped, err
		}
		maxBytes = countBytes(values)*9/10 - 1 // a proxy has a lower limit
	}
}

// shrink removes values one by one until the rest fits, and returns them. The oldest values go first, and among
// those of one age the largest. A value without an age is older than all others.
func shrink(values mask.Originals, maxBytes int, ages map[string]int) mask.Originals {
	findAge := func(hash string) int {
		if age, ok := ages[hash]; ok {
			return age
		}
		return math.MaxInt
	}
	hashes := slices.Sorted(maps.Keys(values))
	slices.SortStableFunc(hashes, func(a, b string) int {
		if findAge(a) != findAge(b) {
			return cmp.Compare(findAge(b), findAge(a))
		}
		return cmp.Compare(len(values[b]), len(values[a]))
	})
	dropped := mask.Originals{}
	size := countBytes(values)
	for _, hash := range hashes {
		if size <= maxBytes {
			break
		}
		size -= len(values[hash])
		dropped[hash] = values[hash]
		delete(values, hash)
	}
	return dropped
}

func countBytes(values mask.Originals) (size int) {
	for _, value := range values {
		size += len(value)
	}
	return size
}
