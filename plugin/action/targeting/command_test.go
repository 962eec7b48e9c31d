package targeting

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

func TestPrintedCommandMeansItsTargetInEveryContext(t *testing.T) {
	first := newEnvironment("", "prod", "monitoring")
	byContext := first
	byContext.NamespaceOrigin = state.FromContext
	second := newFurther("staging", "staging", "monitoring")
	for _, records := range [][]state.Header{
		{first},
		{byContext},
		{second},
		{first, second},
		{byContext, second},
		{first, newFurther("prod", "moved")},
		{newEnvironment("dev", "shop"), newEnvironment("live", "shop")},
	} {
		for _, h := range records {
			q := Request{Manifest: "api", File: &config.File{}}
			unlisted := q.Describe(h)
			q.HasAllRecords = true
			for _, printed := range []Target{unlisted, q.Describe(h, records...)} {
				for _, namespace := range []string{"prod", "staging", "other"} {
					command := printed.Command("rollback")
					found, err := Resolve(parseRollback(strings.Fields(command), namespace), records)
					require.NoError(t, err, command)
					assert.Equal(t, h.Address, found[0].Record, command)
				}
			}
		}
	}
}

func parseRollback(command []string, contextNamespace string) Request {
	q := Request{Use: Undo, Manifest: "api", File: &config.File{}, ContextNamespace: contextNamespace, HasContextNamespace: true}
	if qualifier, found := strings.CutPrefix(command[1], "api/"); found {
		q.Qualifier = &qualifier
	}
	i := slices.Index(command, "-n")
	if i >= 0 {
		q.Namespace = command[i+1]
	}
	return q
}

func TestPrintedCommandRepeatsTheConnection(t *testing.T) {
	q := Request{Manifest: "api", RecordNamespace: "team", Context: "here"}
	q.File = &config.File{Declared: []config.Environment{{Name: "live", Context: "there"}}}
	q.Invocation = Invocation{File: "other.yaml", Commands: shell.Builder{
		Program: "kubectl tazuna", Flags: []shell.Flag{{Name: "token", Value: shell.TokenVariable}},
	}}
	live := q.Describe(newEnvironment("live", "team"))
	const flags = ` --record-namespace team --token "$TOKEN" --context here`
	assert.Equal(t, "kubectl tazuna state unlock api/live"+flags, live.Command("state unlock"))
	assert.Equal(t, "kubectl tazuna status api/live job/init -n team --filename other.yaml"+flags,
		live.ObjectCommand("status", "Job", "team", "init"))
}
