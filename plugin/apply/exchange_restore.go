package apply

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
)

// restore returns a written object to its state from before the run. uid is that of the written object. The result
// is nil for an object that the run has created. It runs outside the loop.
func (r *run) restore(o *plan.Object, uid types.UID) (restored *unstructured.Unstructured, err error) {
	session := r.exec.Sessions[o.Manifest]
	if session != nil {
		if err := session.Hold(r.work); err != nil {
			return nil, err
		}
	}
	if o.Live == nil {
		_, err := r.exec.Client.Remove(r.work, o.Mapping, o.Ref.Namespace, o.Ref.Name, cluster.DeleteOptions{UID: uid})
		return nil, err
	}
	err = r.retryRefused(r.work, func() (err error) {
		restored, err = r.restoreValues(o, uid)
		return err
	})
	if err != nil {
		return nil, err
	}
	owners := object.Field(o.Live, "metadata", "managedFields")
	if owners == nil {
		return restored, nil
	}
	// The server has made the last request the owner of all restored fields.
	return r.setFields(o, restored.GetUID(), map[string]any{"/metadata/managedFields": owners})
}

func (r *run) restoreValues(o *plan.Object, uid types.UID) (*unstructured.Unstructured, error) {
	body := object.StripServerFields(compare.WithoutStatus(o.Live))
	if o.Op == plan.OpDelete {
		return r.exec.Client.Create(r.work, o.Mapping, body, cluster.WriteOptions{Manager: takeover.PatchManager})
	}
	values := map[string]any{}
	for key, value := range body {
		if key != "metadata" {
			values[fields.Pointer(key)] = value
		}
	}
	for _, key := range []string{"labels", "annotations"} {
		values[fields.Pointer("metadata", key)] = fields.Copy(fields.MapAt(body, "metadata", key))
	}
	return r.setFields(o, uid, values)
}

// setFields overwrites fields, by their JSON pointers, if the object has the uid.
func (r *run) setFields(o *plan.Object, uid types.UID, values map[string]any) (*unstructured.Unstructured, error) {
	operations := []map[string]any{{"op": "test", "path": "/metadata/uid", "value": uid}}
	for _, pointer := range fields.SortedKeys(values) {
		operations = append(operations, map[string]any{"op": "add", "path": pointer, "value": values[pointer]})
	}
	data, err := json.Marshal(operations)
	if err != nil {
		return nil, err
	}
	options := cluster.WriteOptions{Manager: takeover.PatchManager}
	return r.exec.Client.Patch(r.work, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.JSONPatchType, data, options)
}
