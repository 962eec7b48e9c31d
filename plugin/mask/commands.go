package mask

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// keepCommands unmarks the guesses in the commands that this run has spelled. Their arguments are names that the
// run prints anyway, and a masked command doesn't work. If a secret reaches beyond a command, the command stays hidden.
func (s *Secrets) keepCommands(text string, hidden []bool, commands *shell.Commands) {
	if !slices.Contains(hidden, true) {
		return
	}
	for _, span := range commands.FindIn(text) {
		reachesBeyond := (span.From > 0 && hidden[span.From-1]) || (span.To < len(text) && hidden[span.To])
		if reachesBeyond {
			continue
		}
		inside := hidden[span.From:span.To]
		clear(inside)
		sources := s.withoutGuesses()
		if sources != nil {
			sources.matcher.markDecoded(view{text: text[span.From:span.To]}, inside, maxDepth)
		}
	}
}
