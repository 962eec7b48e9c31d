package foreign_test

import (
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/foreign"
)

func TestEveryHabitIsAnswered(t *testing.T) {
	all := []*cobra.Command{command.NewRoot(cli.SystemEnv("dev", nil))}
	for i := 0; i < len(all); i++ {
		all = append(all, all[i].Commands()...)
	}
	assert.Empty(t, foreign.ListUnansweredHabits(all))
}
