package house

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var printToStream = regexp.MustCompile(`^fmt\.Fprint\w*\([\w.]+\.(Out|ErrOut)\b`)

// Only package cli may print to a stream. Commands write nothing but data to it.
func TestCommandsPrintOnlyEscapedText(t *testing.T) {
	inCLI := 0
	eachFile(t, func(name string, set *token.FileSet, file *ast.File) {
		isPrinting := strings.HasPrefix(name, "plugin/command/") || strings.HasPrefix(name, "printers/")
		if !isPrinting || strings.HasSuffix(name, "_test.go") {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, isCall := n.(*ast.CallExpr)
			switch {
			case !isCall || !printToStream.MatchString(types.ExprString(call)):
			case strings.HasPrefix(name, "plugin/command/cli/"):
				inCLI++
			default:
				t.Errorf("%s: use Env.Text, Env.Note or a Printer", set.Position(call.Pos()))
			}
			return true
		})
	})
	assert.Positive(t, inCLI, "the pattern no longer matches package cli itself")
}
