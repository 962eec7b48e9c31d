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
