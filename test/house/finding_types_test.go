package house

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
)

// The compiler wouldn't notice a typo in a literal, and --fail-on would then miss the finding.
func TestTypesOfFindingsAreConstants(t *testing.T) {
	const lintRules = "plugin/packages/author/lint/" // they have their own names
	types := failon.ListNames(failon.ClassEffect, failon.ClassWarning, failon.ClassNote)
	definitions := 0
	eachFile(t, func(name string, set *token.FileSet, file *ast.File) {
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "test/") || strings.HasPrefix(name, lintRules) {
			return
		}
		ast.PreorderStack(file, nil, func(n ast.Node, parents []ast.Node) bool {
			literal, isLiteral := n.(*ast.BasicLit)
			if !isLiteral || !slices.Contains(types, strings.Trim(literal.Value, `"`)) {
				return true
			}
			parent := parents[len(parents)-1]
			_, isDefinition := parent.(*ast.ValueSpec)
			isInFailOn := strings.HasPrefix(name, "plugin/kube/rules/failon/")
			isUnambiguous := strings.Contains(literal.Value, "-") // "data" and "host" are also fields of objects
			switch {
			case isInFailOn && isDefinition:
				definitions++
			case isInFailOn, isUnambiguous, takesFindingType(parent):
				t.Errorf("%s: use the constant of package failon instead of %s", set.Position(literal.Pos()), literal.Value)
			}
			return true
		})
	})
	assert.Len(t, types, definitions, "each type has one constant")
}

// takesFindingType reports whether an expression sets, compares or passes the type of a finding.
func takesFindingType(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		return readLastName(n.Key) == "Type"
	case *ast.BinaryExpr:
		return readLastName(n.X) == "Type"
	case *ast.CallExpr:
		return slices.Contains([]string{"Warning", "Except", "Has", "HasException", "IsEnforced"}, readLastName(n.Fun))
	}
	return false
}

func readLastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
