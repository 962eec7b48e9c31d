package printers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestColorEnabled(t *testing.T) {
	type env map[string]string
	tests := map[string]struct {
		mode     string
		env      env
		terminal bool
		want     bool
	}{
		"terminal":                          {"auto", nil, true, true},
		"pipe":                              {"auto", nil, false, false},
		"empty mode is auto":                {"", nil, true, true},
		"NO_COLOR":                          {"auto", env{"NO_COLOR": "1"}, true, false},
		"NO_COLOR of any value":             {"auto", env{"NO_COLOR": "0"}, true, false},
		"empty NO_COLOR":                    {"auto", env{"NO_COLOR": ""}, true, true},
		"NO_COLOR overrides force":          {"auto", env{"NO_COLOR": "1", "FORCE_COLOR": "1", "CLICOLOR_FORCE": "1"}, true, false},
		"CLICOLOR=0":                        {"auto", env{"CLICOLOR": "0"}, true, false},
		"CLICOLOR=1 needs a terminal":       {"auto", env{"CLICOLOR": "1"}, false, false},
		"CLICOLOR_FORCE in a pipe":          {"auto", env{"CLICOLOR_FORCE": "1"}, false, true},
		"CLICOLOR_FORCE=0 has no effect":    {"auto", env{"CLICOLOR_FORCE": "0"}, false, false},
		"CLICOLOR_FORCE overrides CLICOLOR": {"auto", env{"CLICOLOR_FORCE": "1", "CLICOLOR": "0"}, false, true},
		"FORCE_COLOR in a pipe":             {"auto", env{"FORCE_COLOR": "1"}, false, true},
		"FORCE_COLOR=true":                  {"auto", env{"FORCE_COLOR": "true"}, false, true},
		"FORCE_COLOR=0":                     {"auto", env{"FORCE_COLOR": "0"}, true, false},
		"FORCE_COLOR overrides TERM=dumb":   {"auto", env{"FORCE_COLOR": "1", "TERM": "dumb"}, false, true},
		"TERM=dumb":                         {"auto", env{"TERM": "dumb"}, true, false},
		"the flag overrides NO_COLOR":       {"always", env{"NO_COLOR": "1"}, false, true},
		"the flag overrides force":          {"never", env{"FORCE_COLOR": "1"}, true, false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := ColorEnabled(test.mode, func(key string) string { return test.env[key] }, test.terminal)
			require.NoError(t, err)
			require.Equal(t, test.want, got)
		})
	}
}

func TestColorEnabledRefusesOtherModes(t *testing.T) {
	_, err := ColorEnabled("on", func(string) string { return "" }, true)
	require.ErrorContains(t, err, `--color: wanted always, never or auto, found "on"`)
}

func TestEveryOperationHasAColor(t *testing.T) {
	p := NewPalette(true)
	for _, op := range []plan.Op{
		plan.OpCreate, plan.OpUpdate, plan.OpAdopt, plan.OpReplace, plan.OpDelete,
		plan.OpRefuse, plan.OpBlocked, plan.OpError,
	} {
		require.NotEqual(t, string(op), Paint(p.ForOp(op), string(op)), op)
	}
	require.Nil(t, p.ForOp(plan.OpNone))
	require.Equal(t, "x", Paint(nil, "x"))
}
