package failon

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func parse(t *testing.T, text string) List {
	t.Helper()
	list, err := Parse(text, ListWords())
	require.NoError(t, err)
	return list
}

func TestFileTakesTheExceptionsOfTheFlag(t *testing.T) {
	for value, want := range map[string]struct{ inFlag, inFile bool }{
		"drift": {true, true}, "-helm-failure": {true, true}, "-hidden-tag": {true, true},
		"-drift": {true, true}, "-added": {true, true}, "-data": {true, true}, "none": {true, false},
		"-warning": {}, "-none": {}, "--data": {}, "-": {}, "": {}, "data,": {}, "Data": {},
	} {
		_, err := Parse(value, ListWords())
		assert.Equal(t, want.inFlag, err == nil, "--fail-on=%s", value)
		_, err = Parse(value, ListFileWords())
		assert.Equal(t, want.inFile, err == nil, "failOn: %s", value)
	}
}

func TestLaterSourceAddsToTheEarlierOne(t *testing.T) {
	file := parse(t, "warning,drift,-older-commit")
	assert.Equal(t, file, file.Then(nil))
	for flag, want := range map[string]string{
		"host":         "warning,drift,-older-commit,host",
		"-drift":       "warning,-older-commit,-drift",
		"older-commit": "warning,drift,older-commit",
		"data,-data":   "warning,drift,-older-commit,data,-data",
		"none":         "none",
		"data,none":    "data,none",
	} {
		assert.Equal(t, want, file.Then(parse(t, flag)).String(), flag)
	}
}

func TestDefaultIsNotNamed(t *testing.T) {
	assert.False(t, Default().HasNamedCheck())
	assert.False(t, Default().Then(parse(t, "-data,-helm-values")).HasNamedCheck())
	assert.True(t, Default().Then(parse(t, "drift")).HasNamedCheck())
	assert.False(t, Default().Has("data"))
}

func TestEveryTypeOfWarningStopsByDefaultExceptRestart(t *testing.T) {
	var passing []string
	for _, name := range ListNames(ClassEffect, ClassWarning) {
		if Default().FindDefault(name) != StopOnWarning {
			passing = append(passing, name)
		}
	}
	assert.Equal(t, []string{"new-object", "stale-config", "restart"}, passing, "the first two are never warnings")
}

func TestExceptionWinsInAnyOrder(t *testing.T) {
	for text, want := range map[string]bool{
		"drift": true, "drift,none": true, "drift,-added": true,
		"drift,-drift": false, "-drift,drift": false, "-drift": false, "warning": false,
	} {
		assert.Equal(t, want, parse(t, text).IsEnforced(Drift), text)
	}
}

func TestSchemaHasTheWordsOfTheFile(t *testing.T) {
	data, err := os.ReadFile("../../../../docs/schemas/tazuna.v1.json")
	require.NoError(t, err)
	type node struct {
		Properties map[string]node
		Items      struct{ Enum []string }
	}
	var schema node
	require.NoError(t, json.Unmarshal(data, &schema))
	assert.ElementsMatch(t, ListFileWords(), schema.Properties["spec"].Properties["failOn"].Items.Enum)
}

func FuzzParse(f *testing.F) {
	f.Add("warning,-drift,none")
	f.Add("--data,")
	f.Fuzz(func(t *testing.T, text string) {
		list, err := Parse(text, ListWords())
		if err == nil {
			assert.Equal(t, text, list.String())
		}
	})
}
