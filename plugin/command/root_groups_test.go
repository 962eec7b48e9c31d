package command

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRootHelpGroupsCommands(t *testing.T) {
	help := output(t, "--help-all")
	listed := map[string][]string{}
	for section := range strings.SplitSeq(help, "\n\n") {
		title, rows, _ := strings.Cut(section, ":\n")
		for row := range strings.Lines(rows) {
			name, _, _ := strings.Cut(strings.TrimSpace(row), " ")
			listed[title] = append(listed[title], name)
		}
	}
	assert.ElementsMatch(t, []string{"diff", "plan", "status", "logs", "history", "build", "check"}, listed["Look"])
	assert.ElementsMatch(t, []string{"apply", "rollback", "destroy"}, listed["Change"])
	assert.Equal(t, []string{"state"}, listed["Record"])
	assert.Equal(t, []string{"packages"}, listed["Packages"])
	assert.Subset(t, listed["Other"], []string{"completion", "help", "init", "version"})
	assert.Regexp(t, `(?s)\nLook:\n.*\nChange:\n.*\nRecord:\n.*\nPackages:\n.*\nOther:\n`, help)
	assert.NotContains(t, help, "Additional Commands:")
}
