package house

import (
	"go/ast"
	"go/token"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// An assignment elsewhere could leave a patch or a status in an object that isn't written.
func TestOneFunctionSetsTheOperation(t *testing.T) {
	var setters []string
	eachFunction(t, func(file string, _ *token.FileSet, f *ast.FuncDecl) {
		if !strings.HasPrefix(file, "plugin/engine/plan/") || strings.HasSuffix(file, "_test.go") {
			return
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if assignment, ok := n.(*ast.AssignStmt); ok {
				for _, target := range assignment.Lhs {
					if field, ok := target.(*ast.SelectorExpr); ok && field.Sel.Name == "Op" {
						setters = append(setters, qualified(f))
					}
				}
			}
			return true
		})
	})
	assert.Equal(t, []string{"Object.SetOp"}, setters)
}
