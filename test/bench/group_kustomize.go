package main

import (
	"fmt"
	"maps"
	"strings"
)

const (
	unselectedKustomizations = 3
	// leastKustomizeFactor is the least CPU time of kustomize and kubectl, relative to that of the plugin.
	leastKustomizeFactor = 2
)

// newOperator returns the files of a kustomization with large CRDs, in a directory with the operator's name.
func newOperator(name string) map[string]string {
	var text strings.Builder
	var addSchema func(margin string, depth int)
	addSchema = func(margin string, depth int) {
		fmt.Fprintf(&text, "%[1]sdescription: A field of this resource.\n%[1]stype: object\n", margin)
		if depth > 0 {
			fmt.Fprintf(&text, "%sproperties:\n", margin)
			for i := range 2 {
				fmt.Fprintf(&text, "%s  field%d:\n", margin, i)
				addSchema(margin+"    ", depth-1)
			}
		}
	}
	for i := range 4 {
		fmt.Fprintf(&text, "---\napiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: k%[1]ds.%[2]s.example}\n"+
			"spec:\n  group: %[2]s.example\n  scope: Namespaced\n  names: {kind: K%[1]d, plural: k%[1]ds}\n  versions:\n"+
			"  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n", i, name)
		addSchema("        ", 9)
	}
	return map[string]string{name + "/crds.yaml": text.String(), name + "/kustomization.yaml": "namespace: operators\nresources: [crds.yaml]\n"}
}

// kustomizations measures a small manifest beside large kustomizations, and then one of those.
func (w *testbed) kustomizations(t *table, rounds int) error {
	files := map[string]string{}
	var others strings.Builder
	for i := range unselectedKustomizations {
		name := fmt.Sprint("operator", i)
		maps.Copy(files, newOperator(name))
		fmt.Fprintf(&others, "  - {name: %[1]s, type: kustomize, path: %[1]s}\n", name)
	}
	const name = "beside-kustomizations"
	if err := w.measureSelected(t, rounds, name, files, others.String(),
		[]string{"diff"}, applyAtOnce, []string{"diff", "--against-ref=HEAD"}); err != nil {
		return err
	}
	dir := w.path(name)
	const most = 1.0 / leastKustomizeFactor
	build := repeatCommands(tazuna("build", "-k", "operator0", "--offline").in(dir), kubectl("kustomize", "operator0").in(dir))
	if err := w.compareCPU(t, "build a kustomization with CRDs", "kubectl kustomize", rounds, most, build); err != nil {
		return err
	}
	theirs := command{program: "kubectl", args: []string{"diff", "--server-side", "-k", "operator0"}, differs: true, dir: dir}
	return w.compareCPU(t, "diff that kustomization", "kubectl diff", rounds, most,
		repeatCommands(tazuna("diff", "operator0", "-n", name).in(dir), theirs))
}
