//go:build linux || darwin

package hook

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

func patch(t *testing.T, text string) output.ValuesPatch {
	t.Helper()
	p, err := output.ParseValuesPatch([]byte(text))
	require.NoError(t, err)
	return p
}

func operations(t *testing.T, text string) []output.Operation {
	t.Helper()
	all, err := output.ParseOperations([]byte(text))
	require.NoError(t, err)
	return all
}

// record creates Effects that record their calls in order.
type record struct{ log []string }

func (r *record) effects(values map[string]any, fail map[int]error) Effects {
	return Effects{
		Values: values,
		Objects: sinkFunc(func(o output.Operation) error {
			r.log = append(r.log, o.String())
			return fail[o.Number]
		}),
	}
}

const threeDeletes = `{"operation":"Delete","kind":"Pod","name":"a"}{"operation":"Delete","kind":"Pod","name":"b"}{"operation":"Delete","kind":"Pod","name":"c"}`

func TestTake(t *testing.T) {
	result := Result{
		Hook: &Hook{ID: "hooks/a.sh"}, Patch: patch(t, `{"op":"add","path":"/n","value":2}`),
		Operations: operations(t, threeDeletes), Metrics: []output.Metric{{Name: "m"}},
	}
	before := map[string]any{"n": int64(1)}
	all := []string{"operation 1: Delete of Pod a", "operation 2: Delete of Pod b", "operation 3: Delete of Pod c"}

	t.Run("effects are applied in order", func(t *testing.T) {
		r := &record{}
		taken, err := result.Take(t.Context(), r.effects(before, nil))
		require.NoError(t, err)
		assert.Equal(t, Taken{Values: map[string]any{"n": int64(2)}, Changed: true}, taken)
		assert.Equal(t, all, r.log)
		assert.Equal(t, map[string]any{"n": int64(1)}, before)
	})
	t.Run("equal values don't count as a change", func(t *testing.T) {
		r := &record{}
		taken, err := result.Take(t.Context(), r.effects(map[string]any{"n": int64(2)}, nil))
		require.NoError(t, err)
		assert.False(t, taken.Changed)
	})
	t.Run("all operations are tried, and a failure keeps the values", func(t *testing.T) {
		r := &record{}
		taken, err := result.Take(t.Context(), r.effects(before, map[int]error{1: errors.New("forbidden"), 3: output.ErrMissing}))
		assert.EqualError(t, err, "hook hooks/a.sh: operation 1: Delete of Pod a: forbidden\noperation 3: Delete of Pod c: the object doesn't exist")
		assert.ErrorIs(t, err, output.ErrMissing)
		assert.Equal(t, Taken{Values: before}, taken)
		assert.Equal(t, all, r.log)
	})
	t.Run("refused values change nothing", func(t *testing.T) {
		r := &record{}
		e := r.effects(before, nil)
		e.CheckValues = func(values map[string]any) error {
			assert.Equal(t, map[string]any{"n": int64(2)}, values)
			return errors.New("n: wanted at most 1")
		}
		taken, err := result.Take(t.Context(), e)
		assert.EqualError(t, err, "hook hooks/a.sh: invalid values after the patch: n: wanted at most 1")
		assert.Equal(t, Taken{Values: before}, taken)
		assert.Empty(t, r.log)
	})
	t.Run("an invalid patch changes nothing", func(t *testing.T) {
		r := &record{}
		broken := result
		broken.Patch = patch(t, `[{"op":"add","path":"/n","value":3},{"op":"remove","path":"/zzz"}]`)
		_, err := broken.Take(t.Context(), r.effects(before, nil))
		assert.EqualError(t, err, "hook hooks/a.sh: values patch: step 2 (remove /zzz): path /zzz not found")
		assert.Empty(t, r.log)
	})
	t.Run("stops when its context is cancelled", func(t *testing.T) {
		ctx, cancel := context.WithCancelCause(t.Context())
		cause := errors.New("the package is removed")
		r := &record{}
		e := r.effects(before, nil)
		e.Objects = sinkFunc(func(output.Operation) error { cancel(cause); return nil })
		_, err := result.Take(ctx, e)
		assert.ErrorIs(t, err, cause)
		assert.ErrorContains(t, err, "skipped operation 2: Delete of Pod b and all later operations: ")
	})
	t.Run("without a sink", func(t *testing.T) {
		_, err := result.Take(t.Context(), Effects{Values: before})
		assert.EqualError(t, err, "hook hooks/a.sh: no target is configured for its operations on objects")
	})
	t.Run("without metrics and checks", func(t *testing.T) {
		taken, err := result.Take(t.Context(), Effects{Values: before, Objects: sinkFunc(func(output.Operation) error { return nil })})
		require.NoError(t, err)
		assert.True(t, taken.Changed)
	})
}

func TestOperationErrorsMaskQuotedSecrets(t *testing.T) {
	result := Result{Hook: &Hook{ID: "h"}, Operations: operations(t,
		`{"operation":"Create","object":{"apiVersion":"v1","kind":"Secret","metadata":{"name":"k"},"stringData":{"p":"pa55phrase"}}}`)}
	err := result.Operate(t.Context(), sinkFunc(func(output.Operation) error { return errors.New(`admission denied "pa55phrase"`) }))
	assert.ErrorContains(t, err, "hook h: operation 1: Create of Secret k: admission denied")
	assert.NotContains(t, err.Error(), "pa55phrase")
}

// A hook writes an invalid patch.
func TestInvalidPatchChangesNothing(t *testing.T) {
	set := caseSet(t, "J03", binding.Instance)
	run := func(t *testing.T, name string) (Result, error) {
		t.Helper()
		return start(t, runner(t), set.Find("hooks/"+name))
	}
	t.Run("remove-missing", func(t *testing.T) {
		result, err := run(t, "remove-missing.sh")
		require.NoError(t, err)
		_, err = result.Take(t.Context(), Effects{Values: map[string]any{}})
		assert.EqualError(t, err, "hook hooks/remove-missing.sh: values patch: step 1 (remove /internal/not/there): path /internal not found")
		values, skipped, err := result.Patch.Replay(map[string]any{"from": "other settings"})
		require.NoError(t, err, "an accepted patch can be applied to any values")
		assert.Equal(t, 1, skipped)
		assert.Equal(t, map[string]any{"from": "other settings", "internal": map[string]any{"seen": int64(1)}}, values)
	})
	t.Run("broken", func(t *testing.T) {
		result, err := run(t, "broken.sh")
		assert.EqualError(t, err, "hook hooks/broken.sh (onStartup): VALUES_JSON_PATCH_PATH:1: not JSON in column 62: unexpected EOF")
		assert.Empty(t, result.Operations, "no patch of the hook is used")
	})
	t.Run("outside", func(t *testing.T) {
		result, err := run(t, "outside.sh")
		require.NoError(t, err)
		before := map[string]any{"declared": int64(1)}
		taken, err := result.Take(t.Context(), Effects{Values: before, CheckValues: func(values map[string]any) error {
			if _, ok := values["undeclared"]; ok {
				return errors.New("undeclared: not declared in values schema")
			}
			return nil
		}})
		assert.EqualError(t, err, "hook hooks/outside.sh: invalid values after the patch: undeclared: not declared in values schema")
		assert.Equal(t, before, taken.Values)
	})
}

func TestFailedOperationHidesTheSecretsOfTheProcess(t *testing.T) {
	result := Result{Masker: mask.New(nil).WithSecrets(mask.NewSecrets("open-sesame"))}
	err := result.nameOperation(output.Operation{}, errors.New("got open-sesame"))
	assert.ErrorContains(t, err, "got "+mask.Hidden)
}
