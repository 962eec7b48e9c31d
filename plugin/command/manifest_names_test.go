package command

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
)

func TestListOfManifestsMeansTheSameForEachCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("tazuna.yaml", []byte("spec: {manifests: []}"), 0o600))
	for _, name := range []string{
		"apply", "build", "chart list", "check", "destroy", "diff", "history", "logs", "plan", "rollback",
		"state diff", "state drift", "state list", "state sync", "status",
	} {
		for list, wanted := range map[string][]string{
			"api,web":           {"api", "web"},
			"web, api,web":      {"web", "api"},
			"api/prod,web/prod": {"api/prod", "web/prod"},
		} {
			cmd, _, err := commandTree().Find(strings.Fields(name))
			require.NoError(t, err)
			require.NoError(t, cmd.ValidateArgs([]string{list}), "%s %s", name, list)
			assert.Equal(t, wanted, flags.ReadValue(cmd.Flag("manifest")), "%s %s", name, list)
		}
	}
}

func TestListOfManifestsHasNoEmptyName(t *testing.T) {
	for _, list := range []string{"api,", ",web", "api, ,web"} {
		_, err := options.ParseManifestNames(list)
		assert.ErrorContains(t, err, "unset variable", list)
	}
}
