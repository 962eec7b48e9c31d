package packages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

const (
	// maxContentColumns limits the values and fields in the line of a hook on the live screen.
	maxContentColumns = 80
	// actIndent begins each line below a verdict.
	actIndent = "  "
	// diffKey prints all acts.
	diffKey = "d"
)

// actBlock has the lines of one act. If they don't all fit, a smaller rank keeps more of them.
type actBlock struct {
	rank  int
	lines []string
}

// The ranks of blocks. Each further line of a block ranks one step later. So one large change can't hide the others.
const (
	rankUrgent = 0
	rankChange = 1
	rankHook   = 2
	rankNew    = 3
	rankNote   = 5
)

// Acts prints everything that a save did.
func Acts(save report.Save, o printers.Options) error {
	p := newPrinter(o)
	lines := formatAllActs(save, o)
	if len(lines) == 0 {
		p.Line("This save hasn't changed anything so far.")
	}
	for _, line := range lines {
		p.Line(line)
	}
	return p.Flush()
}

func formatAllActs(save report.Save, o printers.Options) []string {
	lines := formatActsHeading(save, o)
	for _, block := range listActBlocks(save, o, false) {
		lines = append(lines, block.lines...)
	}
	return lines
}

// countUrgentLines returns the rows that fitActs needs for the heading, the warnings and the deletions.
func countUrgentLines(save report.Save, o printers.Options, view DevView) int {
	count := len(formatActsHeading(save, o))
	blocks := view.Cache.listBlocks(save, o)
	for _, block := range blocks {
		if block.rank == rankUrgent {
			count += len(block.lines)
		}
	}
	return count + min(len(blocks), 1) // one row counts the other lines
}

// fitActs returns the most urgent lines of a save's acts. It returns at most room lines.
func fitActs(save report.Save, o printers.Options, room int, view DevView) []string {
	lines := formatActsHeading(save, o)
	blocks := view.Cache.listBlocks(save, o)
	total := len(lines)
	for _, block := range blocks {
		total += len(block.lines)
	}
	shown := max(room-len(lines), 0)
	if total > room {
		shown = max(shown-1, 0)
	}
	lines = append(lines, selectLines(blocks, shown)...)
	if total > room {
		rest := actIndent + "… " + wording.Count(total-len(lines), "more line")
		if view.HasKeys {
			rest += " (" + diffKey + " prints all changes)"
		}
		lines = append(lines, printers.Paint(printers.NewPalette(o.Color).Comment, rest))
	}
	return lines[:min(len(lines), max(room, 0))]
}

// ActCache keeps the layout of a save's acts. The live screen is drawn several times a second, and a large
// change takes long to lay out. The zero value is ready to use, and nil keeps nothing.
type ActCache struct {
	acts    []report.Act
	columns int
	blocks  []actBlock
}

func (c *ActCache) listBlocks(save report.Save, o printers.Options) []actBlock {
	if c == nil {
		c = &ActCache{}
	}
	if c.columns != o.Columns || !slices.Equal(c.acts, save.Acts) {
		o.Context = 0
		*c = ActCache{acts: save.Acts, columns: o.Columns, blocks: listActBlocks(save, o, true)}
	}
	return c.blocks
}

// selectLines returns the lines with the smallest ranks, in their order. It marks the blocks that it cuts.
func selectLines(blocks []actBlock, count int) []string {
	type candidate struct{ block, rank int }
	var candidates []candidate
	for i, block := range blocks {
		for line := range min(len(block.lines), count) {
			candidates = append(candidates, candidate{i, block.rank + line})
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.rank, b.rank) })
	kept := make([]int, len(blocks))
	for _, c := range candidates[:min(count, len(candidates))] {
		kept[c.block]++
	}
	var lines []string
	for i, block := range blocks {
		lines = append(lines, block.lines[:kept[i]]...)
		if kept[i] > 0 && kept[i] < len(block.lines) {
			lines[len(lines)-1] += " …"
		}
	}
	return lines
}

// formatActsHeading sums up a save. It returns nothing while the save has neither changes nor a good end.
func formatActsHeading(save report.Save, o printers.Options) []string {
	changes := save.ListChanges()
	var text string
	switch {
	case len(changes.Objects) > 0:
		text = "This save: " + review.FormatClosing(changes, o)
	case !save.IsReady:
		return nil
	case len(save.Acts) > 0:
		text = "The apply changed no object."
	default:
		text = "This save changed nothing."
	}
	return printers.Wrap(actIndent+text, o.TerminalColumns(), printers.Gap)
}

// listActBlocks returns warnings and deletions first. With isBrief, it folds equal changes and cuts long values of hooks.
func listActBlocks(save report.Save, o printers.Options, isBrief bool) []actBlock {
	ranks := map[review.Topic]int{review.TopicChange: rankChange, review.TopicNew: rankNew, review.TopicNote: rankNote}
	fullView := ""
	if isBrief {
		fullView = diffKey
	}
	indented := o
	indented.Columns = o.TerminalColumns() - len(actIndent)
	changes := review.ListBlocks(save.ListChanges(), indented, fullView)
	slices.SortStableFunc(changes, func(a, b review.Block) int { return cmp.Compare(a.Topic, b.Topic) })
	var blocks []actBlock
	for _, change := range changes {
		block := actBlock{rank: ranks[change.Topic]}
		for _, line := range change.Lines {
			block.lines = append(block.lines, actIndent+line)
		}
		blocks = append(blocks, block)
	}
	for _, act := range save.Acts {
		if act.Hook != "" {
			blocks = append(blocks, newHookBlock(act, o, isBrief))
		}
	}
	slices.SortStableFunc(blocks, func(a, b actBlock) int { return cmp.Compare(a.rank, b.rank) })
	return blocks
}

func newHookBlock(act report.Act, o printers.Options, isBrief bool) actBlock {
	text := printers.CleanCell(fmt.Sprintf("%s %s %s", act.Hook, act.Verb, act.Target))
	content := printers.CleanCell(act.Content)
	if isBrief {
		content = ansi.Truncate(content, maxContentColumns, "…")
	}
	if content != "" {
		text += ": " + content
	}
	rank := rankHook
	if act.Verb == report.ActDeleted {
		rank = rankUrgent
	}
	o.Terminal = o.Terminal || isBrief
	return actBlock{rank: rank, lines: strings.Split(o.Fit(actIndent+text, printers.Gap), "\n")}
}
