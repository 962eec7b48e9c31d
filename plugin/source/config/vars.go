package config

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/template/parse"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

var (
	varName = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	// environmentUse matches an action of a template that depends on -e.
	environmentUse = regexp.MustCompile(`\{\{[^}]*\.(Environment|Vars)\b`)
	// varsUse matches an action that may depend on the variables, also through a variable of its own.
	varsUse = regexp.MustCompile(`\.Vars\b|\$\w`)
	// missingVar matches the error of text/template for an unknown variable.
	missingVar = regexp.MustCompile(`<\$?\.Vars\.(\w+)[^>]*>: map has no entry for key "(\w+)"`)
)

// vars reads the variables of an environment.
func (r Reader) vars(n *yamlio.Node, at string) map[string]any {
	all := map[string]any{}
	r.Entries(n, at, func(key, value *yamlio.Node, at string) {
		if !varName.MatchString(key.Value) {
			r.Found(key, at, "wanted a name of letters, digits and _, found %s", strconv.Quote(key.Value))
		}
		all[key.Value] = r.varValue(value, at)
	})
	return all
}

// varValue reads a value that prints as it is written: the version 1.10 stays 1.10.
func (r Reader) varValue(n *yamlio.Node, at string) any {
	switch n.Kind {
	case yamlio.MappingNode:
		fields := map[string]any{}
		r.Entries(n, at, func(key, value *yamlio.Node, at string) { fields[key.Value] = r.varValue(value, at) })
		return fields
	case yamlio.SequenceNode:
		items := []any{}
		r.List(n, at, func(value *yamlio.Node, at string) { items = append(items, r.varValue(value, at)) })
		return items
	default:
	}
	number, err := strconv.Atoi(n.Value)
	switch {
	case yamlio.IsNull(n):
		return literal("")
	case n.ShortTag() == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case n.ShortTag() == "!!int" && err == nil && strconv.Itoa(number) == n.Value:
		return number
	case isTyped(n):
		return literal(n.Value)
	}
	return n.Value
}

// explainMissingVar replaces the message of text/template about an unknown variable.
func (l *loader) explainMissingVar(message string) string {
	m := missingVar.FindStringSubmatch(message)
	asked := l.options.Environment
	if m == nil || m[1] != m[2] {
		return message
	}
	if asked == "" {
		return "the variable " + m[1] + " is not set"
	}
	if _, ok := FindEnvironment(l.declared, asked); !ok {
		return describeUnknown(asked, l.declared)
	}
	return fmt.Sprintf("environment %s has no variable %s%s",
		asked, m[1], wording.DidYouMean(m[1], slices.Sorted(maps.Keys(l.vars))))
}

// dropVars removes the parts of a template that depend on .Vars. The variables are in the same file, so it
// must be readable without them.
func dropVars(root *parse.ListNode, text string) {
	if !strings.Contains(text, ".Vars") {
		return
	}
	visitNodes(root, func(n *parse.Node) {
		action, isAction := (*n).(*parse.ActionNode)
		branch := asBranch(*n)
		switch {
		case (*n).Type() == parse.NodeTemplate, isAction && len(action.Pipe.Decl) > 0, branch != nil && varsUse.MatchString(branch.Pipe.String()):
			*n = textNode("")
		case isAction && varsUse.MatchString(action.String()):
			*n = textNode("x")
		}
	})
}

func textNode(text string) parse.Node {
	return &parse.TextNode{NodeType: parse.NodeText, Text: []byte(text)}
}

// overrideVars sets the declared variables that have a value in given. A string stays a string, and other
// values are read like an unquoted scalar.
func overrideVars(declared map[string]any, given map[string]string) map[string]any {
	for name, text := range given {
		switch declared[name].(type) {
		case nil:
		case string:
			declared[name] = text
		default:
			declared[name] = Reader{}.varValue(&yamlio.Node{Kind: yamlio.ScalarNode, Value: text}, "")
		}
	}
	return declared
}

// CheckVar returns an error unless --var may set a variable.
func (f *File) CheckVar(name string) error {
	if f.Environment.Name == "" {
		return errors.New("variables belong to an environment of a tazuna.yaml: use -e")
	}
	value, isDeclared := f.Environment.Vars[name]
	switch {
	case !isDeclared:
		return fmt.Errorf("environment %s doesn't declare it in vars%s",
			f.Environment.Name, wording.DidYouMean(name, slices.Sorted(maps.Keys(f.Environment.Vars))))
	case isCollection(value):
		return errors.New("the variable is a list or a mapping: set it in the file")
	}
	return nil
}
