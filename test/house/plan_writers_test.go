package house

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	planPackage    = module + "plugin/engine/plan"
	plannerPackage = planPackage + "/planner"
)

// plannerPhases are the functions to which the planner hands its plan. Their packages may write it too.
var plannerPhases = map[string]string{
	planPackage + "/deletion": "(" + planPackage + "/deletion.Gate).Check",
	planPackage + "/handover": "(" + planPackage + "/handover.Planner).Plan",
}

func TestOnlyThePlannerWritesAPlan(t *testing.T) {
	t.Parallel()
	mode := packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo
	all, err := packages.Load(&packages.Config{Mode: mode, Dir: filepath.Join("..", "..")}, "./plugin/...", "./printers/...")
	require.NoError(t, err)
	require.Zero(t, packages.PrintErrors(all))

	search := writeSearch{setters: sets.New(slices.Collect(maps.Values(plannerPhases))...)}
	search.findSetters(all[slices.IndexFunc(all, func(p *packages.Package) bool { return p.PkgPath == planPackage })])
	require.Contains(t, search.setters, "(*"+planPackage+".Object).SetOp")

	for _, p := range all {
		writes := search.inPackage(p)
		switch {
		case p.PkgPath == planPackage, plannerPhases[p.PkgPath] != "":
		case p.PkgPath == plannerPackage:
			assert.NotEmpty(t, writes, "the search finds nothing")
			inRules := slice.Filter(writes, func(position string) bool { return strings.HasPrefix(filepath.Base(position), "rule_") })
			assert.Empty(t, inRules, "a rule returns a decision: see docs/contributing/code.md")
		default:
			assert.Empty(t, writes, "return a decision or a finding instead: see docs/contributing/code.md")
		}
	}
}

// writeSearch finds the statements that change a plan or one of its objects.
type writeSearch struct {
	// setters has the full names of the methods that change their plan or object.
	setters sets.Set[string]
}

// findSetters repeats its search, since one setter may call another.
func (s writeSearch) findSetters(model *packages.Package) {
	for count := -1; count < len(s.setters); {
		count = len(s.setters)
		for _, file := range model.Syntax {
			for _, declaration := range file.Decls {
				method, isFunction := declaration.(*ast.FuncDecl)
				if isFunction && method.Recv != nil && len(s.inNode(model.TypesInfo, method)) > 0 {
					s.setters.Insert(model.TypesInfo.Defs[method.Name].(*types.Func).FullName())
				}
			}
		}
	}
}

func (s writeSearch) inPackage(p *packages.Package) (positions []string) {
	for _, file := range p.Syntax {
		for _, at := range s.inNode(p.TypesInfo, file) {
			positions = append(positions, p.Fset.Position(at).String())
		}
	}
	return positions
}

func (s writeSearch) inNode(info *types.Info, root ast.Node) (found []token.Pos) {
	for node := range ast.Preorder(root) {
		isShared := func(e ast.Expr) bool { return isPartOfPlan(info, e, false) }
		if slices.ContainsFunc(listTargets(info, node), isShared) || s.callsSetter(info, node) {
			found = append(found, node.Pos())
		}
	}
	return found
}

func (s writeSearch) callsSetter(info *types.Info, node ast.Node) bool {
	selector, isSelector := node.(*ast.SelectorExpr)
	if !isSelector {
		return false
	}
	method, isMethod := info.Uses[selector.Sel].(*types.Func)
	_, isVariable := selector.X.(*ast.Ident)
	isLocalCopy := isVariable && isPlanType(info.TypeOf(selector.X))
	return isMethod && s.setters.Has(method.FullName()) && !isLocalCopy
}

// listTargets returns the expressions that a node assigns to, or takes the address of.
func listTargets(info *types.Info, node ast.Node) []ast.Expr {
	switch n := node.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.UnaryExpr:
		if n.Op == token.AND && !isCache(info.TypeOf(n.X)) {
			return []ast.Expr{n.X}
		}
	case *ast.SelectorExpr:
		if takesAddress(info, n) {
			return []ast.Expr{n.X}
		}
	}
	return nil
}

// takesAddress reports whether a selector names a method with a pointer receiver on a value.
func takesAddress(info *types.Info, selector *ast.SelectorExpr) bool {
	method, isMethod := info.Uses[selector.Sel].(*types.Func)
	if !isMethod || method.Signature().Recv() == nil {
		return false
	}
	value := info.TypeOf(selector.X)
	return isPointer(method.Signature().Recv().Type()) && !isPointer(value) && !isCache(value)
}

// isCache reports whether a type only remembers lookups.
func isCache(t types.Type) bool {
	return t.String() == module+"plugin/object/fields.Finder" || t.String() == planPackage+"/takeover.Releases"
}

// isPartOfPlan reports whether an expression names memory inside a plan or an object. A local copy doesn't count, but its
// slices and maps do. isItem is set if the caller has indexed the expression.
func isPartOfPlan(info *types.Info, e ast.Expr, isItem bool) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.IndexExpr:
		return isPartOfPlan(info, e.X, true)
	case *ast.StarExpr:
		return isPlanType(info.TypeOf(e))
	case *ast.SelectorExpr:
		field := info.Selections[e]
		if field == nil || field.Kind() != types.FieldVal {
			return false
		}
		isIndirect := isItem || field.Indirect()
		return (isIndirect && isPlanType(findParent(field))) || isPartOfPlan(info, e.X, isIndirect)
	}
	return false
}

// findParent returns the struct that declares a field, which may be an embedded one.
func findParent(field *types.Selection) types.Type {
	parent := field.Recv()
	for _, i := range field.Index()[:len(field.Index())-1] {
		parent = dereference(parent).Underlying().(*types.Struct).Field(i).Type()
	}
	return dereference(parent)
}

func isPlanType(t types.Type) bool {
	return t != nil && slices.Contains([]string{
		planPackage + ".Plan", planPackage + ".Object", planPackage + ".Manifest",
		plannerPackage + ".Draft", plannerPackage + ".subject", plannerPackage + ".comparison",
	}, t.String())
}

func isPointer(t types.Type) bool { return dereference(t) != t }

func dereference(t types.Type) types.Type {
	if pointer, isPointer := t.(*types.Pointer); isPointer {
		return pointer.Elem()
	}
	return t
}
