package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func renderText(t *testing.T, action string) (*Result, error) {
	t.Helper()
	const head = "-- templates/a.yaml --\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n-- templates/NOTES.txt --\n"
	return chartOf(t, head+action).Render(t.Context(), request())
}

func TestKeysAndValuesAreSortedAndGenerateNothing(t *testing.T) {
	result, err := renderText(t, `{{ $d := dict "e" 1 "b" 2 "d" 3 "a" 4 "c" 5 }}{{ keys $d }}{{ values $d }}{{ tpl "{{ keys .d }}" (dict "d" $d) }}`)
	require.NoError(t, err)
	assert.Equal(t, "[a b c d e][4 2 5 3 1][a b c d e]\n", result.Notes)
	assert.Empty(t, result.Generators)
}

func TestRepeatingFunctionsAgreeWithSprig(t *testing.T) {
	for _, name := range []string{"repeat", "indent", "nindent"} {
		theirs, _ := sprigFuncs()[name].(func(int, string) string)
		ours, _ := ReplacedFunctions()[name].(func(int, string) (string, error))
		for _, text := range []string{"", "a", "a\n\nb\n"} {
			for _, count := range []int{0, 3} {
				got, err := ours(count, text)
				require.NoError(t, err)
				assert.Equal(t, theirs(count, text), got, name)
			}
		}
		_, err := renderText(t, `{{ `+name+` 2000000000 "x" }}`)
		assert.ErrorContains(t, err, "more than 1024 MiB", name)
	}
}

func TestRandomTextHasALimit(t *testing.T) {
	for _, name := range []string{"randAlpha", "randAlphaNum", "randAscii", "randNumeric", "randBytes"} {
		_, err := renderText(t, `{{ `+name+` 3000000000 }}`)
		require.ErrorContains(t, err, "the limit is 1048576", name)
		_, err = renderText(t, `{{ `+name+` 64 | len }}`)
		require.NoError(t, err, name)
	}
}
