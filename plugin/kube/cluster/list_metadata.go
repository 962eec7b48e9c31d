package cluster

import (
	"bytes"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// mediaMetadataList requests only metadata. Servers answer in the first format that
// they support: protobuf, which is much cheaper than JSON, then JSON. Extension servers
// that support neither return whole objects.
const mediaMetadataList = "application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1," + mediaMetadataListJSON

const mediaMetadataListJSON = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json"

// protobufMark is the prefix of every protobuf response.
var protobufMark = []byte("k8s\x00")

func isProtobuf(body []byte) bool { return bytes.HasPrefix(body, protobufMark) }

// decodeMetadataPage reads a protobuf list of metadata.
func decodeMetadataPage(body []byte) (*listPage, error) {
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(body[len(protobufMark):]); err != nil {
		return nil, fmt.Errorf("decode the server's response: %w", err)
	}
	if envelope.Kind != "PartialObjectMetadataList" {
		return nil, fmt.Errorf("decode the server's response: wanted a PartialObjectMetadataList, found %s %s",
			envelope.APIVersion, envelope.Kind)
	}
	var list metav1.PartialObjectMetadataList
	if err := list.Unmarshal(envelope.Raw); err != nil {
		return nil, fmt.Errorf("decode the server's response: %w", err)
	}
	page := &listPage{Items: make([]map[string]any, 0, len(list.Items))}
	page.Metadata.ResourceVersion = list.ResourceVersion
	page.Metadata.Continue = list.Continue
	for i := range list.Items {
		for j := range list.Items[i].ManagedFields {
			list.Items[i].ManagedFields[j].FieldsV1 = nil // most of the size, see ListOptions.MetadataOnly
		}
		item, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&list.Items[i])
		if err != nil {
			return nil, fmt.Errorf("decode the server's response: %w", err)
		}
		page.Items = append(page.Items, item)
	}
	return page, nil
}

// onlyMetadata removes everything except metadata from an object, because some servers
// return whole objects.
func onlyMetadata(o *unstructured.Unstructured) {
	for field := range o.Object {
		if field != "apiVersion" && field != "kind" && field != "metadata" {
			delete(o.Object, field)
		}
	}
	meta, _ := o.Object["metadata"].(map[string]any)
	managers, _ := meta["managedFields"].([]any)
	for _, entry := range managers {
		if entry, ok := entry.(map[string]any); ok {
			delete(entry, "fieldsV1")
		}
	}
}
