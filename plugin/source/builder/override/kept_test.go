package override

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func parseValues(t *testing.T, f Flags) Values {
	t.Helper()
	v, err := ParseValues(f, func(string) ([]byte, error) { return []byte("a,b\n"), nil })
	require.NoError(t, err)
	return v
}

func TestKeptValuesEqualTwoRunsOfHelmsParser(t *testing.T) {
	files := map[string]any{
		"hosts":  []any{"a", "b", "c"},
		"limits": map[string]any{"cpu": "1", "memory": "1Gi"},
		"env":    []any{map[string]any{"name": "A", "value": "1"}},
	}
	for name, c := range map[string]struct{ earlier, now Flags }{
		"types":                 {earlier: Flags{Set: []string{"n=3,big=9007199254740993,on=true,off=null,empty="}, SetString: []string{"s=3"}, SetJSON: []string{"f=3"}}},
		"file and literal":      {earlier: Flags{SetFile: []string{"script=x"}, SetLiteral: []string{"text=a,{b}"}}},
		"dot in a name":         {earlier: Flags{Set: []string{`labels.app\.kubernetes\.io/name=x`}}},
		"whole list":            {earlier: Flags{Set: []string{"hosts={x,y}"}}},
		"one item":              {earlier: Flags{Set: []string{"hosts[1]=x,env[0].value=2"}}},
		"whole mapping":         {earlier: Flags{SetJSON: []string{`limits={"cpu":"2"}`}}},
		"merged object":         {earlier: Flags{SetJSON: []string{`{"limits":{"cpu":"2"}}`}}},
		"empty list":            {earlier: Flags{SetJSON: []string{"hosts=[]"}}},
		"new flag wins":         {Flags{SetString: []string{"n=3"}}, Flags{SetJSON: []string{"n=4"}}},
		"item of a whole list":  {Flags{Set: []string{"hosts={x}"}}, Flags{Set: []string{"hosts[0]=y"}}},
		"new list wins":         {Flags{Set: []string{"hosts={x,y}"}}, Flags{Set: []string{"hosts={z}"}}},
		"beside a kept mapping": {Flags{SetJSON: []string{`limits={"cpu":"2"}`}}, Flags{Set: []string{"limits.gpu=1"}}},
	} {
		t.Run(name, func(t *testing.T) {
			earlier := parseValues(t, c.earlier)
			now := parseValues(t, c.now)
			want, err := earlier.Apply(files)
			require.NoError(t, err)
			want, err = now.Apply(want)
			require.NoError(t, err)

			both, err := now.WithKept(earlier.ToKept())
			require.NoError(t, err)
			again, err := Values{}.WithKept(both.ToKept())
			require.NoError(t, err)
			for _, v := range []Values{both, again} {
				got, err := v.Apply(files)
				require.NoError(t, err)
				assert.Equal(t, want, got)
			}
		})
	}
}

func TestAKeyThatSetCannotSpellHasNoValue(t *testing.T) {
	kept := parseValues(t, Flags{SetJSON: []string{`{"a,b":1}`}}).ToKept()
	require.Len(t, kept, 1)
	assert.Nil(t, kept[0].Value)
}

func TestKeptValuesAsArgumentsOfSet(t *testing.T) {
	earlier := parseValues(t, Flags{Set: []string{`hosts={x,y},text=a\,b,n=3,off=null`}})
	kept, err := Values{}.WithKept(earlier.ToKept())
	require.NoError(t, err)
	assert.Equal(t, earlier.Merged(), parseValues(t, Flags{Set: kept.Set}).Merged())
}
