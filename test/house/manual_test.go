package house

import (
	"go/ast"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	manualAddress = regexp.MustCompile(`(?m)^\t\w+ += (base|repository) \+ "([^"#]+)(?:#([^"]+))?"$`)
	// repositoryPath matches a path that isn't part of a URL.
	repositoryPath = regexp.MustCompile(`(?:^|[^\w/.-])(docs/[\w./-]*\w)`)
)

func TestAddressesOfTheManualExist(t *testing.T) {
	files := textFiles(t)
	source := files["plugin/text/manual/pages.go"]
	addresses := manualAddress.FindAllStringSubmatch(source, -1)
	require.Len(t, addresses, strings.Count(source, " = ")-1, "each address except the repository's is a sum of two parts")
	for _, match := range addresses {
		page := map[string]string{"base": "docs/"}[match[1]] + match[2]
		content, ok := files[page]
		if page != "docs/" && assert.True(t, ok, "%s doesn't exist", page) && match[3] != "" {
			assert.Contains(t, anchors(content), match[3], "%s has no such heading", page)
		}
	}
}

// A user has the program without the repository.
func TestTextsNameNoFileOfTheRepository(t *testing.T) {
	eachFile(t, func(name string, set *token.FileSet, file *ast.File) {
		if strings.HasSuffix(name, "_test.go") || within(name, "test") || within(name, "plugin/text/manual") {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if literal, ok := n.(*ast.BasicLit); ok {
				for _, match := range repositoryPath.FindAllStringSubmatch(strings.ReplaceAll(literal.Value, `\n`, " "), -1) {
					if match[1] != "docs/README.md" { // a file of an application package
						t.Errorf("%s: use an address of plugin/text/manual instead of %s", set.Position(literal.Pos()), match[1])
					}
				}
			}
			return true
		})
	})
}
