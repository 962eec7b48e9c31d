package plan

import (
	"encoding/json"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// The mark of a Secret that stays with a PVC. The label has the Secret's UID, so that a copy is never deleted in its place.
const (
	KeptLabel         = "tazuna.pepabo.com/kept"
	keptForAnnotation = "tazuna.pepabo.com/kept-for"
	// keptWithAnnotation has items of the form NAMESPACE/NAME, separated by commas.
	keptWithAnnotation = "tazuna.pepabo.com/kept-with"
)

// KeptSecrets are the Secrets of one manifest that may have the passwords to PVCs without a workload. Package deletion
// decides about them, and package apply writes their marks.
type KeptSecrets struct {
	// Secrets only stay for the PVCs. Note is the finding of the plan about them.
	Secrets []KeptSecret
	Note    Finding
	// Desired are still in the files, and stay in the record. Their marks keep them when a later run would delete them.
	Desired []KeptSecret
	// Keys leave the record once all Users are deleted.
	Keys  []state.Key
	Users []object.Ref
	// TakenBack are desired, and none of their PVCs lacks a workload. They lose their mark if the run succeeds.
	TakenBack []object.Ref
}

// ListMarked returns the Secrets that get a mark before the run writes any object.
func (k KeptSecrets) ListMarked() []KeptSecret { return slices.Concat(k.Secrets, k.Desired) }

// KeptSecret is a live Secret, and the PVCs that its mark will name.
type KeptSecret struct {
	Ref    object.Ref
	UID    types.UID
	Claims []object.Ref
}

// KeptMark says for whom a Secret was kept.
type KeptMark struct {
	Manifest string
	Claims   []object.Ref
	// UID is that of the Secret that got the mark.
	UID types.UID
}

// ReadKeptMark returns the zero value for an object without a mark. live may be nil, and its metadata is enough.
func ReadKeptMark(live map[string]any) KeptMark {
	annotations := fields.MapAt(live, "metadata", "annotations")
	mark := KeptMark{
		Manifest: fields.TextAt(annotations, keptForAnnotation),
		UID:      types.UID(fields.TextAt(live, "metadata", "labels", KeptLabel)),
	}
	for item := range strings.SplitSeq(fields.TextAt(annotations, keptWithAnnotation), ",") {
		namespace, name, isValid := strings.Cut(item, "/")
		if isValid {
			mark.Claims = append(mark.Claims, kinds.NewClaimRef(namespace, name))
		}
	}
	return mark
}

// IsKeptFor reports whether a live object has the mark of a manifest.
func IsKeptFor(live map[string]any, manifest string) bool {
	return manifest != "" && fields.TextAt(live, "metadata", "annotations", keptForAnnotation) == manifest
}

// Patch returns the merge patch that writes the mark. That of the zero value removes it.
func (m KeptMark) Patch() []byte {
	var claims []string
	for _, claim := range m.Claims {
		claims = append(claims, claim.Namespace+"/"+claim.Name)
	}
	orNull := func(value string) any {
		if m.Manifest == "" {
			return nil
		}
		return value
	}
	patch, _ := json.Marshal(map[string]any{"metadata": map[string]any{ // strings always encode
		"labels":      map[string]any{KeptLabel: orNull(string(m.UID))},
		"annotations": map[string]any{keptForAnnotation: orNull(m.Manifest), keptWithAnnotation: orNull(strings.Join(claims, ","))},
	}})
	return patch
}
