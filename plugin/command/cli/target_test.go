package cli

import (
	"runtime"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
)

func TestSuggestedCommandsKeepTheConnection(t *testing.T) {
	env, root := &Env{}, &cobra.Command{}
	env.AddFlags(root)
	require.NoError(t, root.ParseFlags([]string{"--as", "it's me", "--as-group", "a", "--as-group", "b", "--user", "u", "--token", "hunter-two", "--insecure-skip-tls-verify"}))
	quoted := `'it'\''s me'`
	if runtime.GOOS == "windows" {
		quoted = `"it's me"`
	}
	assert.Equal(t, `kubectl get pods --context prod --insecure-skip-tls-verify --user u --token "$TOKEN" --as `+quoted+` --as-group a --as-group b`,
		env.commandsFor(host.Defaults{Context: "prod"}).Kubectl("get", "pods"))
}
