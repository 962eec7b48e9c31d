package state

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Labels and annotations of an ApplySet (KEP-3659). Other tools find the objects of a record by
// them. The first ConfigMap of the record is the parent.
const (
	// PartOfLabel is on every object of the record, with the parent's ID. It only shortens lists.
	// Whether an object belongs to a manifest is decided by the record.
	PartOfLabel = "applyset.kubernetes.io/part-of"
	// ParentIDLabel is on the parent.
	ParentIDLabel = "applyset.kubernetes.io/id"
	// ToolingAnnotation is <tool>/<semantic version>. A tool must not write to the parent of
	// another tool.
	ToolingAnnotation = "applyset.kubernetes.io/tooling"
	// GroupKindsAnnotation lists the kinds of the members as <kind>.<group>.
	GroupKindsAnnotation = "applyset.kubernetes.io/contains-group-kinds"
	// NamespacesAnnotation lists the namespaces of the members, except that of the parent.
	NamespacesAnnotation = "applyset.kubernetes.io/additional-namespaces"
)

const (
	toolName = "kubectl-tazuna"
	// maxNamespacesText keeps the annotations below the API server's 256 KiB.
	maxNamespacesText = 128 << 10
)

// ApplySetID returns the ID of the ApplySet whose parent is a ConfigMap:
// applyset-<base64 url of the SHA-256 of name.namespace.kind.group>-v1. It is a
// valid label value.
func ApplySetID(configMap, namespace string) string {
	sum := sha256.Sum256([]byte(strings.Join([]string{configMap, namespace, "ConfigMap", ""}, ".")))
	return "applyset-" + base64.RawURLEncoding.EncodeToString(sum[:]) + "-v1"
}

// ApplySetID returns the value of PartOfLabel for the objects of this record. It is empty for a
// record that is stored in another way, see RecordOf.
func (r *Record) ApplySetID() string {
	if r.configMap == "" {
		return ""
	}
	return ApplySetID(r.configMap, r.RecordNamespace.String())
}

// parentMetadata returns label and annotations for the parent of these objects. It returns nil if
// their namespaces don't fit into an annotation: a parent with an incomplete list would hide
// objects from other tools.
func (n RecordNamespace) parentMetadata(
	configMap, toolVersion string, members iter.Seq[Key],
) (labels, annotations map[string]string) {
	kinds := map[string]bool{}
	spaces := map[string]bool{}
	for k := range members {
		kinds[k.Ref().GroupKind().String()] = true
		ns := k.Namespace
		if ns != "" && ns != n.String() {
			spaces[ns] = true
		}
	}
	inSpaces := strings.Join(slices.Sorted(maps.Keys(spaces)), ",")
	if len(inSpaces) > maxNamespacesText {
		return nil, nil
	}
	labels = map[string]string{ParentIDLabel: ApplySetID(configMap, n.String())}
	annotations = map[string]string{
		ToolingAnnotation:    toolName + "/" + toolingVersion(toolVersion),
		GroupKindsAnnotation: strings.Join(slices.Sorted(maps.Keys(kinds)), ","),
	}
	if inSpaces != "" { // the KEP reserves the empty value
		annotations[NamespacesAnnotation] = inSpaces
	}
	return labels, annotations
}

// toolingVersion returns the build's version as a semantic version; v0.0.0 for one such as "dev".
func toolingVersion(v string) string {
	v = strings.TrimPrefix(v, "v")
	major, _, _ := strings.Cut(v, ".")
	if major == "" || strings.Trim(major, "0123456789") != "" {
		return "v0.0.0"
	}
	return "v" + v
}

// checkTooling refuses a parent that another tool manages.
func (n RecordNamespace) checkTooling(configMap, tooling string) error {
	i := strings.LastIndex(tooling, "/")
	if tooling == "" || (i >= 0 && tooling[:i] == toolName) {
		return nil
	}
	return fmt.Errorf("ConfigMap %s/%s is the parent of an ApplySet that %s manages (annotation %s); "+
		"release the ConfigMap with that tool first", n.String(), configMap, tooling, ToolingAnnotation)
}

// ListApplySetIDs returns the labels that the objects of the record may have. A shared object has that of
// the environment that wrote it last.
func (r *Record) ListApplySetIDs() []string {
	ids := []string{r.ApplySetID()}
	for _, at := range r.Siblings {
		ids = append(ids, at.ApplySetID())
	}
	if r.name != "" {
		ids = append(ids, Address{Manifest: r.Manifest, RecordNamespace: r.RecordNamespace}.ApplySetID())
	}
	return ids
}
