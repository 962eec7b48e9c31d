package planner

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOnlyLostEditsOfPeopleAreDriftOfAPredecessor(t *testing.T) {
	const (
		head    = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {team: shop}}\n"
		ownsKey = `{"f:data": {"f:timeout": {}}}`
		hotfix  = head + "data: {timeout: 60s}"
		drift   = "drift .data.timeout by kubectl-edit"
	)
	for name, test := range map[string]struct{ live, files, manager, owned, rules, want string }{
		"a lost hotfix":             {live: hotfix, want: drift},
		"a third value":             {live: hotfix, files: "data: {timeout: 45s}", want: drift},
		"the files drop the key":    {live: hotfix, files: "data: {theme: dark}", want: drift},
		"the files have the hotfix": {live: hotfix, files: "data: {timeout: 60s}"},
		"a controller's value":      {live: hotfix, manager: "rotator"},
		"a shared applied value":    {live: head + "data: {timeout: 30s}", files: "data: {timeout: 45s}"},
		"a deleted key":             {live: head + "data: {debug: a}", owned: `{}`, want: "drift .data.timeout by ?"},
		"an added key":              {live: head + "data: {timeout: 30s, debug: a}", files: "data: {debug: b}", owned: `{"f:data": {"f:debug": {}}}`},
		"a label": {
			live:  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {team: other}}\ndata: {timeout: 30s}",
			owned: `{"f:metadata": {"f:labels": {"f:team": {}}}}`,
		},
		"a rule leaves the value": {
			live:  hotfix,
			rules: "rebaseRules: [{path: [data, timeout], type: copy, sources: [existing, new], resourceMatchers: [allMatcher: {}]}]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := &subject{
				Object:  &plan.Object{Desired: object.Object{Body: fixture.Body(t, head+cmp.Or(test.files, "data: {timeout: 30s}"))}},
				planner: &Planner{Policy: Policy{Rules: ruleSet(t, test.rules)}},
			}
			live := liveWith(t, test.live, managerEntry(t, cmp.Or(test.manager, "kubectl-edit"), "Update", cmp.Or(test.owned, ownsKey)))
			lost := findLostEdits(s, state.Entry{Body: fixture.Body(t, head+"data: {timeout: 30s}")}, live)
			assert.Equal(t, test.want, strings.Join(lines(lost), "\n"))
		})
	}
}
