package state

import (
	"encoding/json"
	"slices"
)

// CreatedNamespace is a Namespace that the plugin has created only for the other objects of a record.
type CreatedNamespace struct {
	Name string `json:"name"`
	// IsPreview is set if a preview has created it. A destroy without the tazuna.yaml needs that fact.
	IsPreview bool `json:"preview,omitempty"`
	// Remnants are only set by a run that deletes the Namespace. If it doesn't finish, the next one still knows them.
	Remnants []Remnant `json:"remnants,omitempty"`
}

// Remnant describes objects that outlive the recorded object for which a controller has made them.
type Remnant struct {
	Kind string `json:"kind"`
	// Name lacks the ordinal for the claims of a StatefulSet.
	Name     string `json:"name"`
	Selector string `json:"selector,omitempty"`
}

// HasCreated reports whether a Namespace is among CreatedNamespaces.
func (r *Record) HasCreated(namespace string) bool {
	return slices.ContainsFunc(r.CreatedNamespaces, func(n CreatedNamespace) bool { return n.Name == namespace })
}

// decodeCreatedNamespaces reads AnnotationCreatedNamespaces. A damaged one counts as missing.
func decodeCreatedNamespaces(text string) (all []CreatedNamespace) {
	if json.Unmarshal([]byte(text), &all) != nil {
		return nil
	}
	return all
}

func encodeCreatedNamespaces(all []CreatedNamespace) string {
	if len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // strings always encode
	return string(text)
}

// MarkPreview returns the Namespaces with IsPreview.
func MarkPreview(all []CreatedNamespace) []CreatedNamespace {
	all = slices.Clone(all)
	for i := range all {
		all[i].IsPreview = true
	}
	return all
}

func hasPreview(all []CreatedNamespace) bool {
	return slices.ContainsFunc(all, func(n CreatedNamespace) bool { return n.IsPreview })
}
