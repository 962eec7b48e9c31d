package chart

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// TemplateError reports a template that can't be parsed or that failed.
type TemplateError struct {
	File   string // CHART/templates/x.yaml; "" if the engine doesn't report it
	Line   int    // line of the template, counted from 1; 0 if unknown
	Column int    // counted from 1; 0 if unknown
	Text   string // the fault and the expression; may quote text of the template
	// Callers are the call sites that led to the fault, innermost first, as
	// FILE:LINE:COLUMN.
	Callers []string

	causeErr error
}

// Unwrap returns the engine's error, which wraps an error of Request.Lookup.
func (e *TemplateError) Unwrap() error { return e.causeErr }

func (e *TemplateError) Error() string {
	text := e.Text
	if e.File != "" {
		text = e.place() + ": " + text
	}
	if len(e.Callers) > 0 {
		text += " (called from " + strings.Join(e.Callers, ", ") + ")"
	}
	return text
}

func (e *TemplateError) place() string {
	place := e.File
	for _, n := range []int{e.Line, e.Column} {
		if n > 0 {
			place += ":" + strconv.Itoa(n)
		}
	}
	return place
}

// OutputError reports template output that isn't a valid object. It names the template,
// the document and the line of the output, but no value.
type OutputError struct {
	Findings []yamlio.Finding // at least one
	// Excerpts may have secrets. Only ShowRenderedLines and Unmask read them.
	Excerpts []Excerpt
}

func (e *OutputError) Error() string {
	return "output of templates: " + (&yamlio.Error{Findings: e.Findings}).Error()
}

// inParentheses matches one-line errors of the engine, which put the position in
// parentheses.
var inParentheses = regexp.MustCompile(`(?s)^(?:parse|execution) error (?:at|in) \(([^()\n]*)\): (.*)$`)

// tplText matches the template text that the engine quotes after a failed tpl. That
// text is built from values and may hold secrets.
var tplText = regexp.MustCompile(`((?:cannot parse template|error during tpl function execution for)) "(?:[^"\\]|\\.)*"`)

// templateError parses the engine's error. files are the known templates by their paths.
func templateError(err error, files map[string][]byte) error {
	text := withoutGuards(tplText.ReplaceAllString(err.Error(), "$1 a text"), files)
	m := inParentheses.FindStringSubmatch(text)
	if m != nil {
		e := &TemplateError{Text: strings.TrimSpace(m[2]), causeErr: err}
		e.File, e.Line, e.Column = splitPlace(m[1])
		return e
	}
	frames := readTrace(text)
	if len(frames) == 0 {
		frames = readChain(text)
	}
	return fromFrames(frames, text, files, err)
}

// frame is one step on the way from the rendered file to the fault.
type frame struct{ place, expression, text string }

// fromFrames uses the innermost position that is in a file. Deeper positions are in
// text that was passed to tpl.
func fromFrames(frames []frame, text string, files map[string][]byte, causeErr error) error {
	innermost := len(frames) - 1
	for innermost > 0 {
		file, _, _ := splitPlace(frames[innermost].place)
		if files[file] != nil {
			break
		}
		innermost--
	}
	if innermost < 0 {
		return &TemplateError{Text: text, causeErr: causeErr}
	}
	last := frames[len(frames)-1]
	e := &TemplateError{Text: strings.TrimSpace(last.text), causeErr: causeErr}
	if last.expression != "" {
		e.Text += ", in " + last.expression
	}
	if innermost < len(frames)-1 {
		e.Text += ", in a text given to tpl"
	}
	e.File, e.Line, e.Column = splitPlace(frames[innermost].place)
	for i := innermost - 1; i >= 0; i-- {
		e.Callers = append(e.Callers, frames[i].place)
	}
	e.Callers = slices.Compact(e.Callers) // a recursion repeats its place
	return e
}

// readTrace parses errors of several lines: a position, then the expression indented by
// two blanks, then the message indented by four.
func readTrace(text string) []frame {
	var frames []frame
	for line := range strings.SplitSeq(text, "\n") {
		trimmed := strings.TrimLeft(line, " ")
		indent := len(line) - len(trimmed)
		switch {
		case indent == 0 && isPlace(line):
			frames = append(frames, frame{place: line})
		case len(frames) == 0 || trimmed == "":
		case indent == 2 && strings.HasPrefix(trimmed, "executing "):
			_, frames[len(frames)-1].expression, _ = strings.Cut(strings.TrimSuffix(trimmed, ":"), " at ")
		default:
			frames[len(frames)-1].text += trimmed + " "
		}
	}
	return frames
}

// step matches one step of a one-line error, as text/template writes it.
var step = regexp.MustCompile(`template: (\S+:\d+): (?:executing "[^"]*" at (<[^>]*>): )?`)

// readChain parses one-line errors. Each step is followed by the step that it called,
// and the last step by the fault.
func readChain(text string) []frame {
	var frames []frame
	for _, at := range step.FindAllStringSubmatchIndex(text, -1) {
		f := frame{place: text[at[2]:at[3]], text: text[at[1]:]}
		if at[4] >= 0 {
			f.expression = text[at[4]:at[5]]
		}
		frames = append(frames, f)
	}
	return frames
}

// isPlace reports whether text is FILE:LINE or FILE:LINE:COLUMN, and not a message.
func isPlace(text string) bool {
	_, line, _ := splitPlace(text)
	return line > 0 && !strings.Contains(text, " ")
}

// splitPlace splits FILE:LINE:COLUMN. Missing numbers are 0.
func splitPlace(place string) (file string, line, column int) {
	file = place
	var numbers []int
	for len(numbers) < 2 {
		head, tail, found := cutLast(file, ":")
		n, err := strconv.Atoi(tail)
		if !found || err != nil {
			break
		}
		file = head
		numbers = append(numbers, n)
	}
	switch len(numbers) {
	case 1:
		return file, numbers[0], 0
	case 2:
		return file, numbers[1], numbers[0]
	default:
		return file, 0, 0
	}
}

func cutLast(text, sep string) (before, after string, found bool) {
	i := strings.LastIndex(text, sep)
	if i < 0 {
		return text, "", false
	}
	return text[:i], text[i+len(sep):], true
}
