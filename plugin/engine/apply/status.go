package apply

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// patchStatus writes the status that a manifest contains. Since status belongs to
// controllers, a failure is only a warning, and so are fields that the server drops.
func (a attempt) patchStatus(rep *attemptReport) {
	o := rep.planned
	answer, err := a.writeStatus(o, rep.answer)
	if err != nil {
		rep.warnings = append(rep.warnings, fmt.Sprintf("its status could not be written: %s", a.texts.describeError(o, err)))
		return
	}
	rep.answer = answer
	lost := findLostFields(o.Request.Status, answer.Object["status"], "status")
	if len(lost) > 0 {
		rep.warnings = append(rep.warnings, "the server ignored "+strings.Join(lost, ", "))
	}
}

// writeStatus sends the request. written is the server's last answer about the object.
func (a attempt) writeStatus(o *plan.Object, written *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	options := cluster.WriteOptions{
		Manager:     a.exec.Policy.FieldManager,
		Validation:  a.exec.Policy.Validation,
		Subresource: "status",
	}
	if o.Mapping.SupportsOnlyPut() {
		body := maps.Clone(written.Object)
		body["status"] = o.Request.Status
		return a.exec.Client.Update(a.requests, o.Mapping, body, options)
	}
	data, err := object.EncodeJSON(map[string]any{"status": o.Request.Status})
	if err != nil {
		return nil, err
	}
	return a.exec.Client.Patch(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.MergePatchType, data, options)
}

// findLostFields lists the paths of fields that don't have the desired value.
func findLostFields(asked, have any, path string) []string {
	if (asked == nil && have == nil) || object.Equal(asked, have) {
		return nil
	}
	wanted, ok := asked.(map[string]any)
	if !ok {
		return []string{path}
	}
	found, _ := have.(map[string]any)
	var lost []string
	for key, value := range wanted {
		lost = append(lost, findLostFields(value, found[key], path+"."+key)...)
	}
	slices.Sort(lost)
	return lost
}
