package house

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var (
	// placeholderText matches a text that replaces a secret.
	placeholderText = regexp.MustCompile(`(?i)<hidden>|<(-- )?value not shown|\*\*\*|redacted`)
	// secretNames matches a pattern with several names of secret values.
	secretNames = regexp.MustCompile(`(?i)(pass\w*|secret|token|bearer)\|(pass|pwd|secret|token|cred|basic)`)
)

// TestOnlyOnePackageMasks finds private copies of the masker by their placeholders and lists of names.
// TestPackagesOnlyImportLowerLayers keeps plugin/mask below all packages that print.
func TestOnlyOnePackageMasks(t *testing.T) {
	inMask := 0
	eachFile(t, func(name string, set *token.FileSet, file *ast.File) {
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "test/") {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			literal, ok := n.(*ast.BasicLit)
			switch {
			case !ok || !placeholderText.MatchString(literal.Value) && !secretNames.MatchString(literal.Value):
			case strings.HasPrefix(name, "plugin/mask/"):
				inMask++
			default:
				t.Errorf("%s: use plugin/mask instead of %s", set.Position(literal.Pos()), literal.Value)
			}
			return true
		})
	})
	assert.Greater(t, inMask, 2, "the patterns no longer match the masker itself")
}
