package house

import (
	"go/ast"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	// contributing has the map of the folders. codeGuide follows a run through them.
	contributing = "CONTRIBUTING.md"
	codeGuide    = "docs/contributing/code.md"
)

var (
	quotedPath = regexp.MustCompile("`((?:cmd|docs|plugin|printers|test)(?:/[\\w.-]+)*)`")
	mapRow     = regexp.MustCompile("(?m)^\\| `([^`]+)`([^|]*)\\|(.*)\\|$")
	quotedName = regexp.MustCompile("`([a-z]+(?:[-_][a-z]+)*(?:\\.go|\\.sh)?)`")
	guideRow   = regexp.MustCompile("(?m)^\\| `([^`|]+\\.go)` \\| ([^|]+) \\|")
	quotedFunc = regexp.MustCompile("`([\\w.]+)`")
)

func TestPathsInTheGuidesExist(t *testing.T) {
	files := textFiles(t)
	for _, name := range []string{contributing, codeGuide} {
		found := quotedPath.FindAllStringSubmatch(files[name], -1)
		require.NotEmpty(t, found, name)
		for _, match := range found {
			assert.True(t, exists(files, match[1]), "%s: %s doesn't exist", name, match[1])
		}
	}
}

// TestFoldersInContributingExist checks the short names in the map. Names next to a folder are in the same parent
// folder. Names in a description are in the folder itself.
func TestFoldersInContributingExist(t *testing.T) {
	files := textFiles(t)
	rows := mapRow.FindAllStringSubmatch(files[contributing], -1)
	require.NotEmpty(t, rows)
	for _, row := range rows {
		folder := row[1]
		for _, beside := range quotedName.FindAllStringSubmatch(row[2], -1) {
			assert.True(t, exists(files, path.Join(path.Dir(folder), beside[1])), "%s: %s: %s doesn't exist", contributing, folder, beside[1])
		}
		for _, within := range quotedName.FindAllStringSubmatch(row[3], -1) {
			assert.True(t, exists(files, path.Join(folder, within[1])), "%s: %s has no %s", contributing, folder, within[1])
		}
	}
}

func TestScriptFoldersInTheCodeGuideExist(t *testing.T) {
	files := textFiles(t)
	_, table, _ := strings.Cut(files[codeGuide], "## To add")
	cells := regexp.MustCompile("(?m)\\| `([a-z-]+)` \\|$").FindAllStringSubmatch(table, -1)
	require.NotEmpty(t, cells)
	for _, cell := range cells {
		assert.True(t, isDirectory(files, "test/e2e/testdata/script/"+cell[1]), "%s: no scripts in %s", codeGuide, cell[1])
	}
}

func exists(files map[string]string, name string) bool {
	_, ok := files[name]
	return ok || isDirectory(files, name)
}

func TestFunctionsInTheCodeGuideExist(t *testing.T) {
	declared := map[string]bool{}
	eachFunction(t, func(file string, _ *token.FileSet, f *ast.FuncDecl) { declared[file+" "+qualified(f)] = true })
	rows := guideRow.FindAllStringSubmatch(textFiles(t)[codeGuide], -1)
	require.NotEmpty(t, rows)
	for _, row := range rows {
		for _, name := range quotedFunc.FindAllStringSubmatch(row[2], -1) {
			assert.True(t, declared[row[1]+" "+name[1]], "%s: %s has no function %s", codeGuide, row[1], name[1])
		}
	}
}

// qualified returns the name of a function. The name of a method includes its type, such as
// Host.Plan.
func qualified(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver := f.Recv.List[0].Type
	if pointer, ok := receiver.(*ast.StarExpr); ok {
		receiver = pointer.X
	}
	if name, ok := receiver.(*ast.Ident); ok {
		return name.Name + "." + f.Name.Name
	}
	return f.Name.Name
}
