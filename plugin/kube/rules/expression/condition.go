package expression

import (
	"errors"
	"fmt"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/ext"
)

// maxCost limits the cost of one evaluation, in CEL's units. A loop over a thousand conditions
// costs about ten thousand.
const maxCost = 1_000_000

// maxLength limits the length of an expression, in bytes.
const maxLength = 4096

// Condition is a compiled expression. It is safe for concurrent use.
type Condition struct {
	text, variable string
	program        cel.Program
}

// Compile compiles a boolean expression. The variable self is the object. The error describes what
// is wrong and where.
func Compile(text string) (*Condition, error) { return CompileFor("self", text) }

// CompileFor is Compile with another name for the variable.
func CompileFor(variable, text string) (*Condition, error) {
	switch {
	case strings.TrimSpace(text) == "":
		return nil, errors.New("the expression is empty")
	case len(text) > maxLength:
		return nil, fmt.Errorf("the expression has %d bytes, at most %d are allowed", len(text), maxLength)
	}
	env, err := cel.NewEnv(
		cel.Variable(variable, cel.DynType),
		cel.OptionalTypes(),
		cel.CrossTypeNumericComparisons(true),
		cel.DefaultUTCTimeZone(true),
		ext.Strings(),
		ext.Lists(),
	)
	if err != nil {
		return nil, fmt.Errorf("set up CEL: %w", err)
	}
	ast, issues := env.Compile(text)
	if err := issues.Err(); err != nil {
		return nil, fmt.Errorf("not a CEL expression over %s: %w", variable, err)
	}
	out := ast.OutputType()
	if !out.IsExactType(cel.BoolType) && !out.IsExactType(cel.DynType) {
		return nil, fmt.Errorf("wanted an expression that is true or false, found one of type %s", out)
	}
	program, err := env.Program(ast, cel.CostLimit(maxCost), cel.EvalOptions(cel.OptOptimize))
	if err != nil {
		return nil, fmt.Errorf("prepare the expression: %w", err)
	}
	return &Condition{text: text, variable: variable, program: program}, nil
}

// Holds evaluates the expression for an object that was decoded from JSON. The usual error is that
// a field doesn't exist.
func (c *Condition) Holds(self map[string]any) (bool, error) {
	out, _, err := c.program.Eval(map[string]any{c.variable: self})
	if err != nil {
		return false, err
	}
	holds, ok := out.Value().(bool)
	if !ok {
		return false, fmt.Errorf("wanted true or false, found %s", out.Type())
	}
	return holds, nil
}

// String returns the original text of the expression.
func (c *Condition) String() string { return c.text }
