package review

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Topic says what a Block is about. The more urgent topics are smaller.
type Topic int

// The topics.
const (
	TopicWarning Topic = iota
	TopicLoss
	TopicChange
	TopicNew
	TopicNote
)

// Block has the painted lines of one object or finding. Its first line names the subject.
type Block struct {
	Topic Topic
	Lines []string
}

// ListBlocks returns the parts of the changes view, for a screen that arranges them itself. If fullView is
// set, equal changes and warnings are shown once, and fullView names the key that lists all objects.
// Otherwise no change is counted.
func ListBlocks(r *report.Plan, options printers.Options, fullView string) []Block {
	o := newLayout(r, options)
	var entries []*entry
	if fullView == "" {
		o.isFullView = true
		entries = o.groupEach(o.entries(r))
	} else {
		o.fullView = fullView
		entries = urgentFirst(o.group(o.entries(r)))
	}
	blocks := o.listFindingBlocks(r, fullView != "")
	for _, e := range entries {
		if e.isBlock() && fullView != "" { // a small screen may cut the end, and a change says more than the names
			e.items = append(slice.Filter(e.items, item.isField), slice.Reject(e.items, item.isField)...)
		}
		blocks = append(blocks, o.paintBlock(e.topic(), o.entryLines(e)))
	}
	return blocks
}

// FormatClosing returns the painted sentence that sums up a plan.
func FormatClosing(r *report.Plan, o printers.Options) string {
	return render(printers.NewPalette(o.Color), closing(r))
}

func (e *entry) topic() Topic {
	isHook := len(e.object.HookEvents) > 0
	switch {
	case isHook && len(e.object.LostClaims) == 0: // each apply replaces it
		return TopicNew
	case e.attention >= attentionLostField:
		return TopicLoss
	case e.attention <= attentionNew:
		return TopicNew
	}
	return TopicChange
}

func (o layout) listFindingBlocks(r *report.Plan, foldsEffects bool) []Block {
	var blocks []Block
	add := func(topic Topic, line styled) {
		blocks = append(blocks, o.paintBlock(topic, line.wrap(o.TerminalColumns(), itemIndent)))
	}
	var folded []plan.Finding
	for _, f := range slices.Concat(o.effects, r.Remarks) {
		isWarning := f.Weight() == plan.SeverityWarning
		text := o.Names.Shorten(printers.CleanCell(f.Message))
		switch {
		case isWarning && f.IsEffect && foldsEffects:
			folded = append(folded, f)
		case isWarning:
			add(TopicWarning, as(styleBad, string(printers.MarkProblem)+" "+text))
		case f.Severity == plan.SeverityNotChecked:
			add(TopicNote, as(styleNote, string(printers.MarkUnknown)+" "+text))
		default:
			add(TopicNote, as(styleNote, "note: "+text))
		}
	}
	for _, line := range o.effectLines(folded) {
		add(TopicWarning, line)
	}
	return blocks
}

func (o layout) paintBlock(topic Topic, lines []styled) Block {
	paint := printers.NewPalette(o.Color)
	block := Block{Topic: topic}
	for _, line := range lines {
		block.Lines = append(block.Lines, render(paint, line))
	}
	return block
}
