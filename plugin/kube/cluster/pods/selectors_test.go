package pods

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

func TestSelectorsShareLists(t *testing.T) {
	numbered := func(format string, count int) (all []string) {
		for i := range count {
			all = append(all, fmt.Sprintf(format, i))
		}
		return all
	}
	for name, tt := range map[string]struct{ own, want []string }{
		"same key":       {[]string{"app=b", "app=a", "app=a"}, []string{"app in (a,b)"}},
		"two keys":       {[]string{"app=a,tier=x", "app=b,tier=x"}, []string{"app in (a,b),tier in (x)"}},
		"other keys":     {[]string{"app=a", "name=b"}, []string{"app in (a)", "name in (b)"}},
		"an expression":  {[]string{"app=a,!canary", "app=b"}, []string{"app in (a,b)"}},
		"no exact value": {[]string{"app", "app=a", "app in (b,c)"}, []string{"app", "app in (a)", "app in (b,c)"}},
		"an empty value": {[]string{"app=", "app=a", "name="}, []string{"app in (,a)", "name in ()"}},
		"too many":       {own: numbered("key-%d=a", 17)},
		"too long":       {own: numbered("app=web-%d", 500)},
	} {
		t.Run(name, func(t *testing.T) {
			var selectors []labels.Selector
			for _, text := range tt.own {
				selector, err := labels.Parse(text)
				require.NoError(t, err)
				selectors = append(selectors, selector)
			}
			shared := shareSelectors(map[string][]labels.Selector{"shop": selectors})
			if tt.want == nil {
				assert.Nil(t, shared)
				return
			}
			assert.Equal(t, tt.want, sets.List(shared.byNamespace["shop"]))
			for _, text := range tt.want {
				_, err := labels.Parse(text)
				require.NoError(t, err)
			}
		})
	}
}

func TestManySingleListsBecomeOne(t *testing.T) {
	r := NewReader(nil)
	scope := links.Scope{Kind: kinds.Secret, Namespace: "shop"}
	for i := range maxSingleLists {
		require.True(t, r.reserveSingleList(scope, strconv.Itoa(i)))
	}
	assert.False(t, r.reserveSingleList(scope, "another"))
	assert.True(t, r.reserveSingleList(scope, "0"), "the Reader has that answer")
}
