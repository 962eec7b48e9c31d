package patch

import (
	"encoding/json"
	"reflect"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findGoType returns nil for a kind whose type Helm doesn't know.
func findGoType(gvk schema.GroupVersionKind) any {
	if gvk == kinds.CustomResourceDefinition.WithVersion("v1") {
		return &apiextensionsv1.CustomResourceDefinition{}
	}
	typed, err := scheme.Scheme.New(gvk)
	if err != nil {
		return nil
	}
	return typed
}

// IsThreeWay reports whether the patch of a kind considers the live object. Otherwise Helm only sends what has changed
// in the chart, and edits by hand stay.
func IsThreeWay(gvk schema.GroupVersionKind) bool { return findGoType(gvk) != nil }

// New returns the patch from the object of the deployed revision to the desired one. It is nil if Helm sends none.
// An error may quote values.
func New(deployed, desired, live map[string]any) (data []byte, kind types.PatchType, err error) {
	var texts [3][]byte
	for i, body := range []map[string]any{deployed, desired, live} {
		texts[i], err = json.Marshal(body)
		if err != nil {
			return nil, "", err
		}
	}
	if typed := findGoType(object.GVKOf(desired)); typed != nil {
		kind = types.StrategicMergePatchType
		meta := strategicpatch.PatchMetaFromStruct{T: reflect.TypeOf(typed).Elem()}
		data, err = strategicpatch.CreateThreeWayMergePatch(texts[0], texts[1], texts[2], meta, true)
	} else {
		kind = types.MergePatchType
		data, err = jsonpatch.CreateMergePatch(texts[0], texts[1])
	}
	if err != nil || string(data) == "{}" {
		return nil, kind, err
	}
	return data, kind, nil
}
