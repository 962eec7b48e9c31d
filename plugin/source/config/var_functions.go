package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"text/template/parse"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
)

// literal is an unquoted scalar that YAML doesn't read as a string, such as no or 1.10. It prints as it is written.
type literal string

// MarshalJSON keeps the digits of a number.
func (l literal) MarshalJSON() ([]byte, error) {
	if json.Valid([]byte(l)) {
		return []byte(l), nil
	}
	return json.Marshal(readScalar(string(l)))
}

func readScalar(text string) (value any) {
	if yamlio.Unmarshal([]byte(text), "", &value) != nil {
		return text
	}
	return value
}

// isTyped reports whether a node is a number, a boolean or null.
func isTyped(n *yamlio.Node) bool {
	_, isText := (&yamlio.Reader{}).Value(n, "").(string)
	return n.Kind == yamlio.ScalarNode && !isText
}

func varFunctions() template.FuncMap {
	isEmpty := func(value any) bool { return value == nil || value == "" || value == literal("") }
	return template.FuncMap{
		"quote": func(value any) string {
			if isCollection(value) {
				value = tfstate.JSON(value)
			}
			return strconv.Quote(fmt.Sprint(value))
		},
		"toJson": tfstate.JSON,
		"default": func(fallback, value any) any {
			if isEmpty(value) {
				return fallback
			}
			return value
		},
		"required": func(message string, value any) (any, error) {
			if isEmpty(value) {
				return nil, errors.New(message)
			}
			return value, nil
		},
		"index": findItem,
	}
}

func isCollection(value any) bool {
	kind := reflect.ValueOf(value).Kind()
	return kind == reflect.Map || kind == reflect.Slice
}

// findItem replaces Go's function index, which takes no literal as a key, and fails below a missing key.
func findItem(value any, keys ...any) (any, error) {
	for _, key := range keys {
		list := reflect.ValueOf(value)
		fields, isMap := value.(map[string]any)
		i, isInt := key.(int)
		isList := list.Kind() == reflect.Slice || list.Kind() == reflect.String
		if isMap || value == nil {
			value = fields[fmt.Sprint(key)]
		} else if isInt && isList && 0 <= i && i < list.Len() {
			value = list.Index(i).Interface()
		} else {
			return nil, errors.New("wanted a key of a mapping, or a position in a list")
		}
	}
	return value, nil
}

// allowMissingVars lets default and required get a variable that the environment lacks.
func allowMissingVars(root *parse.ListNode, _ string) {
	visitNodes(root, func(n *parse.Node) {
		visitArguments(findPipe(*n), func(pipe *parse.PipeNode, _ *parse.CommandNode, argument *parse.Node) {
			scope, names, isVar := strings.Cut((*argument).String(), ".Vars.")
			handlesMissing := func(c *parse.CommandNode) bool { return calls(c, "default", "required") }
			if !isVar || (scope != "" && scope != "$") || !slices.ContainsFunc(pipe.Cmds, handlesMissing) {
				return
			}
			arguments := []parse.Node{&parse.VariableNode{NodeType: parse.NodeVariable, Ident: []string{"$", "Vars"}}}
			for name := range strings.SplitSeq(names, ".") {
				arguments = append(arguments, newString(name))
			}
			*argument = newCall("index", arguments...)
		})
	})
}

func findPipe(n parse.Node) *parse.PipeNode {
	if action, ok := n.(*parse.ActionNode); ok {
		return action.Pipe
	} else if branch := asBranch(n); branch != nil {
		return branch.Pipe
	}
	return &parse.PipeNode{}
}

// visitArguments visits the words of a pipeline, also inside parentheses. visit may replace them.
func visitArguments(pipe *parse.PipeNode, visit func(*parse.PipeNode, *parse.CommandNode, *parse.Node)) {
	for _, command := range pipe.Cmds {
		for i, argument := range command.Args {
			if inner, ok := argument.(*parse.PipeNode); ok {
				visitArguments(inner, visit)
			} else {
				visit(pipe, command, &command.Args[i])
			}
		}
	}
}

func calls(c *parse.CommandNode, functions ...string) bool {
	return slices.Contains(functions, c.Args[0].String())
}

func newCall(function string, arguments ...parse.Node) *parse.PipeNode {
	command := &parse.CommandNode{
		NodeType: parse.NodeCommand,
		Args:     append([]parse.Node{parse.NewIdentifier(function)}, arguments...),
	}
	return &parse.PipeNode{NodeType: parse.NodePipe, Cmds: []*parse.CommandNode{command}}
}

func newString(text string) parse.Node {
	return &parse.StringNode{NodeType: parse.NodeString, Quoted: strconv.Quote(text), Text: text}
}
