package hook

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestScriptShowsItsProtocol(t *testing.T) {
	listed := scriptText{isBatch: true, hasList: true}
	for text, want := range map[string]scriptText{
		`if [ "$*" = "hook list" ]; then`:                     listed,
		`if sys.argv[1:] == ["hook", "list"]:`:                listed,
		"case $* in hook\\ list) ;; esac; curl --config file": listed,
		`[ "$*" = "hook config" ] || curl --config file`:      {isBatch: true},
		`case $1 in hook) shift ;; esac`:                      {isBatch: true},
		"# prints the hook list\n[ $1 = --config ] && exit":   {},
		`echo "this hook lists Pods"; [ $1 = --config ]`:      {},
		`exec ./lib/main "$@"`:                                {mayBeBatch: true},
	} {
		file := filepath.Join(t.TempDir(), "hook")
		require.NoError(t, os.WriteFile(file, []byte("#!/bin/sh\n"+text), 0o600))
		got, err := readScript("hooks/hook", file)
		require.NoError(t, err)
		assert.Equal(t, want, got, text)
	}
}
