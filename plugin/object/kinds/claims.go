package kinds

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// MaxOrdinals limits the work for a StatefulSet with an absurd number of replicas.
const MaxOrdinals = 1000

// ListClaimPrefixes returns the names of a StatefulSet's claims without their ordinals, one for each template.
func ListClaimPrefixes(statefulSet map[string]any) (prefixes []string) {
	for _, template := range fields.MapsAt(fields.MapAt(statefulSet, "spec"), "volumeClaimTemplates") {
		prefixes = append(prefixes, fields.TextAt(template, "metadata", "name")+"-"+fields.TextAt(statefulSet, "metadata", "name")+"-")
	}
	return prefixes
}

// TrimOrdinal returns the prefix of a claim that a StatefulSet may have created.
func TrimOrdinal(claim string) string { return strings.TrimRight(claim, "0123456789") }

// ListOrdinals returns the numbers of a StatefulSet's Pods.
func ListOrdinals(statefulSet map[string]any) (ordinals []int) {
	replicas, isSet := object.Field(statefulSet, "spec", "replicas").(int64)
	if !isSet {
		replicas = 1
	}
	start, _ := object.Field(statefulSet, "spec", "ordinals", "start").(int64)
	for i := range min(replicas, MaxOrdinals) {
		ordinals = append(ordinals, int(start+i))
	}
	return ordinals
}

// DeletesClaims reports whether the retention policy of a StatefulSet deletes claims. The event is
// "whenDeleted" or "whenScaled".
func DeletesClaims(statefulSet map[string]any, event string) bool {
	policy := fields.TextAt(statefulSet, "spec", "persistentVolumeClaimRetentionPolicy", event)
	return policy == "Delete" && len(ListClaimPrefixes(statefulSet)) > 0
}

// WithRetainedClaims returns a copy of a StatefulSet that keeps its claims when it is scaled down.
func WithRetainedClaims(statefulSet object.Object) object.Object {
	path := fields.Path([]string{"spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"})
	statefulSet.Body = fields.Set(statefulSet.Body, path, "Retain")
	return statefulSet
}

// The access modes that tie a claim to one node, or to one Pod.
const (
	ReadWriteOnce    = "ReadWriteOnce"
	ReadWriteOncePod = "ReadWriteOncePod"
)

// FindExclusiveMode returns ReadWriteOnce or ReadWriteOncePod, or "" for a claim that several nodes may write to.
func FindExclusiveMode(claim map[string]any) string {
	modes, _ := object.Field(claim, "spec", "accessModes").([]any)
	for _, mode := range []string{ReadWriteOncePod, ReadWriteOnce} {
		if slices.Contains(modes, any(mode)) && !slices.Contains(modes, "ReadWriteMany") {
			return mode
		}
	}
	return ""
}

// ClaimUse is a claim in the Pods of a workload.
type ClaimUse struct {
	Name   string
	Writes bool
	// Template is nil unless a StatefulSet creates the claim.
	Template map[string]any
}

// ListClaimUses returns the claims of a workload's Pods. body may be nil.
func ListClaimUses(ref object.Ref, body map[string]any) (uses []ClaimUse) {
	pod := PodSpec(ref, body)
	isWritten := findWrittenVolumes(pod)
	isTemplate := map[string]bool{}
	for _, template := range fields.MapsAt(fields.MapAt(body, "spec"), "volumeClaimTemplates") {
		volume := fields.TextAt(template, "metadata", "name")
		isTemplate[volume] = true
		for _, ordinal := range ListOrdinals(body) {
			uses = append(uses, ClaimUse{
				Name:     fmt.Sprintf("%s-%s-%d", volume, ref.Name, ordinal),
				Writes:   isWritten[volume],
				Template: template,
			})
		}
	}
	for _, volume := range fields.MapsAt(pod, "volumes") {
		name := fields.TextAt(volume, "name")
		source := fields.MapAt(volume, "persistentVolumeClaim")
		if source != nil && !isTemplate[name] {
			uses = append(uses, ClaimUse{
				Name:   fields.TextAt(source, "claimName"),
				Writes: isWritten[name] && source["readOnly"] != true,
			})
		}
	}
	return uses
}

// ListWrittenDirectories names the host paths and NFS exports that a Pod mounts writable, such as "host path /srv".
func ListWrittenDirectories(pod map[string]any) (names []string) {
	isWritten := findWrittenVolumes(pod)
	for _, volume := range fields.MapsAt(pod, "volumes") {
		local := fields.MapAt(volume, "hostPath")
		export := fields.MapAt(volume, "nfs")
		switch {
		case !isWritten[fields.TextAt(volume, "name")]:
		case local != nil && mayHoldData(local):
			names = append(names, "host path "+path.Clean(fields.TextAt(local, "path")))
		case export != nil && export["readOnly"] != true:
			names = append(names, "NFS export "+fields.TextAt(export, "server")+":"+path.Clean(fields.TextAt(export, "path")))
		}
	}
	return names
}

// mayHoldData is false for sockets and the time zone, which many Pods mount without readOnly.
func mayHoldData(hostPath map[string]any) bool {
	name := fields.TextAt(hostPath, "path")
	isSocket := hostPath["type"] == "Socket" || path.Ext(name) == ".sock"
	return !isSocket && name != "/etc/localtime" && name != "/etc/timezone"
}

func findWrittenVolumes(pod map[string]any) map[string]bool {
	isWritten := map[string]bool{}
	for _, container := range Containers(pod) {
		for _, mount := range slices.Concat(fields.MapsAt(container, "volumeMounts"), fields.MapsAt(container, "volumeDevices")) {
			if mount["readOnly"] != true {
				isWritten[fields.TextAt(mount, "name")] = true
			}
		}
	}
	return isWritten
}

// NewClaimRef identifies a PVC.
func NewClaimRef(namespace, name string) object.Ref {
	return object.Ref{Kind: PersistentVolumeClaim.Kind, Namespace: namespace, Name: name}
}

// IsBound reports whether a PVC has a volume. claim may be nil.
func IsBound(claim map[string]any) bool { return fields.TextAt(claim, "spec", "volumeName") != "" }

// ListWrittenClaims returns the PVCs that the Pods of a workload mount writable. body may be nil.
func ListWrittenClaims(ref object.Ref, body map[string]any) (claims []object.Ref) {
	for _, use := range ListClaimUses(ref, body) {
		if use.Writes {
			claims = append(claims, NewClaimRef(ref.Namespace, use.Name))
		}
	}
	return claims
}

// IsRecreated reports whether the author of a workload has said that it can't run twice.
func IsRecreated(workload map[string]any) bool {
	return ReadStrategy(workload)["type"] == "Recreate"
}

// CountReplicas returns the number of Pods that a workload wants. It is 1 for a DaemonSet, and 0 for nil.
func CountReplicas(workload map[string]any) int64 {
	replicas, isSet := object.Field(workload, "spec", "replicas").(int64)
	if !isSet && workload != nil {
		return 1
	}
	return replicas
}
