package hook

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

func TestDebuggerRemovesTheTimeLimit(t *testing.T) {
	d := &Debugger{Announce: func(Request) {}}
	attached := d.attach(Request{}, process.Command{Path: "hook", TimeLimit: time.Minute})
	assert.Equal(t, process.Command{Path: "hook", Console: &d.Console}, attached)
}

func TestOnlyAShellTraceHasTheExitCodeOfTheHook(t *testing.T) {
	for command, isHidden := range map[string]bool{
		"": false, "bash -x": false, "/usr/bin/env sh -eu -x": false,
		"python3 -m pdb": true, "dlv exec": true, "gdb -x": true, "sh wrapper.sh": true,
	} {
		assert.Equal(t, isHidden, (&Debugger{Command: command}).HidesExitCode(), command)
	}
}
