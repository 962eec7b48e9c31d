package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/template/parse"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
)

// observeFunction is the name of varUses.observe in templates.
const observeFunction = "observeVariable"

// varUse is a place where a template pastes a value, or takes it as a condition.
type varUse struct {
	line        int
	source      string
	isCondition bool
	value       any
}

// varUses finds the values that change their meaning in a template.
type varUses struct {
	places map[string]varUse
	seen   []varUse
}

// instrument passes pasted values and conditions through observe.
func (v *varUses) instrument(root *parse.ListNode, text string) {
	if !strings.Contains(text, ".Vars") {
		return
	}
	wrap := func(n parse.Node, isCondition bool) *parse.PipeNode {
		id := strconv.Itoa(len(v.places))
		v.places[id] = varUse{line: findLine(text, n), source: n.String(), isCondition: isCondition}
		return newCall(observeFunction, newString(id), n)
	}
	visitNodes(root, func(n *parse.Node) {
		visitArguments(findPipe(*n), func(pipe *parse.PipeNode, c *parse.CommandNode, argument *parse.Node) {
			isTested := calls(c, "not", "and", "or") ||
				(len(c.Args) == 1 && len(pipe.Cmds) == 1 && pipe == findPipe(*n))
			if (*n).Type() == parse.NodeIf && isTested && (*argument).Type() != parse.NodeIdentifier {
				*argument = wrap(*argument, true)
			}
		})
		action, ok := (*n).(*parse.ActionNode)
		if ok && len(action.Pipe.Decl) == 0 {
			last := action.Pipe.Cmds[len(action.Pipe.Cmds)-1]
			if last.Args[0].Type() != parse.NodeIdentifier || calls(last, "default", "required", "index", "or") {
				action.Pipe = wrap(action.Pipe, false)
			}
		}
	})
}

func (v *varUses) observe(id string, value any) any {
	use := v.places[id]
	use.value = value
	v.seen = append(v.seen, use)
	return value
}

// checkVarUses warns about values that have changed their meaning. text and root are the result of the template.
func (d *document) checkVarUses(uses []varUse, text string, root *yamlio.Node) {
	for _, use := range uses {
		pasted, isText := use.value.(string)
		var problem string
		switch {
		case use.isCondition:
			_, isBool := use.value.(bool)
			if !isBool && !isCollection(use.value) && readScalar(fmt.Sprint(use.value)) == false {
				problem = "counts as true here, like every text. Write the variable as false, without quotes"
			}
		case isCollection(use.value):
			if tfstate.JSON(readScalar(fmt.Sprint(use.value))) != tfstate.JSON(use.value) {
				problem = "loses its structure when it is pasted. Write {{ " + use.source + " | toJson }}"
			}
		case isText && (!survivesYAML(text, pasted) || (root != nil && d.becomesTyped(root, use, false))):
			problem = "is a text that YAML reads as something else here. Write {{ " + use.source + " | quote }}"
		}
		f := (yamlio.Finding{File: d.File, Line: use.line, Text: use.source + " " + problem})
		if problem != "" && !slices.Contains(d.Warnings, f) {
			d.Warnings = append(d.Warnings, f)
		}
	}
}

// becomesTyped reports whether a pasted text is no string any more. That only matters in values, since
// the other fields have a type of their own.
func (d *document) becomesTyped(n *yamlio.Node, use varUse, isValue bool) bool {
	for i, child := range n.Content {
		isBelowValues := i > 0 && n.Kind == yamlio.MappingNode && n.Content[i-1].Value == "values"
		if d.becomesTyped(child, use, isValue || isBelowValues) {
			return true
		}
	}
	return isValue && n.Value == use.value && d.Line(n) == use.line && isTyped(n)
}
