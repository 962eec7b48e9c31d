package plan

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/check"
)

// DropUndeclared removes the fields that their kind doesn't declare from the objects, and
// describes them. Server-side apply refuses such fields at every level of validation. inputs
// provide the CustomResourceDefinitions of the run.
func DropUndeclared(ctx context.Context, c Reader, inputs []Input, objects []*object.Object) (dropped []string) {
	defined := definedKinds(inputs)
	for _, o := range objects {
		var s *cluster.Schema
		var err error
		if kind := defined[o.Ref().GroupKind()]; kind != nil {
			s = kind.schema(o.GVK().Version)
		} else if s, err = c.Schema(ctx, o.GVK()); err != nil {
			continue // the server decides
		}
		faults := slices.DeleteFunc(check.Fields(o.Body, s, object.BuiltIn(o.Ref().Group)), func(f check.Fault) bool { return !f.Undeclared })
		if len(faults) > 0 {
			o.Body = o.DeepCopy().Body
		}
		for _, f := range faults {
			dropped = append(dropped, fmt.Sprintf("%s: %s: dropped %s: %s", o.Position(f.Path), o.Ref(), f.Path.Describe(o.Body), f.Text))
			parent, _ := f.Path[:len(f.Path)-1].In(o.Body).(map[string]any)
			delete(parent, f.Path[len(f.Path)-1])
		}
	}
	return dropped
}
