package added

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// isDefault reports whether a field has the value that the server gives it. The server fills in
// defaults before it records the owner of an update, so a person's tool owns them too.
func (w *walker) isDefault(n node) bool {
	if n.live.V == nil {
		return true
	}
	isCustomDefault := n.schema.Default() != nil &&
		!kinds.IsBuiltIn(w.ref.Group) &&
		object.Equal(n.schema.Default(), n.live.V)
	if isCustomDefault {
		return true
	}
	m, ok := n.live.V.(map[string]any)
	if ok && len(m) > 0 {
		return !slices.ContainsFunc(fields.SortedKeys(m), func(key string) bool {
			return !w.isDefault(w.child(n, fields.Name(key)))
		})
	}
	if !kinds.IsBuiltIn(w.ref.Group) {
		return false
	}
	name := nameFromEnd(n.path, 0)
	parent := nameFromEnd(n.path, 1)
	switch {
	case name == "kubernetes.io/metadata.name":
		return w.ref.Kind == kinds.Namespace.Kind
	case parent == "labels" || parent == "annotations" || parent == "data":
		return false
	}
	return findDefault(w.ref.Kind, parent, name, n.parent) == fmt.Sprint(n.live.V)
}

// emptyMap is an empty mapping as fmt prints it.
const emptyMap = "map[]"

// findDefault returns the default of a field of a built-in kind as text, or "". The schemas of the
// server lack these defaults. siblings is the live mapping with the field.
func findDefault(kind, parent, name string, siblings map[string]any) string {
	switch name {
	case "imagePullPolicy":
		return findPullPolicy(fields.TextAt(siblings, "image"))
	case "serviceAccount":
		return fields.TextAt(siblings, "serviceAccountName")
	case "targetPort":
		return fmt.Sprint(siblings["port"])
	case "policyTypes":
		if siblings["egress"] != nil {
			return "[Ingress Egress]"
		}
		return "[Ingress]"
	case "singular":
		return strings.ToLower(fields.TextAt(siblings, "kind"))
	case "listKind":
		return fields.TextAt(siblings, "kind") + "List"
	}
	defaults := fixedDefaults()
	for _, key := range []string{kind + ":" + parent + "." + name, parent + "." + name, name} {
		if value, ok := defaults[key]; ok {
			return value
		}
	}
	return ""
}

func findPullPolicy(image string) string {
	name, _, hasDigest := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
	_, tag, hasTag := strings.Cut(name, ":")
	if tag == "latest" || (!hasTag && !hasDigest) {
		return "Always"
	}
	return "IfNotPresent"
}

// findAliases returns the old name of serviceAccountName. The server restores either field from the
// other one.
func findAliases(n node) []fieldpath.Path {
	if nameFromEnd(n.path, 0) != "serviceAccountName" || !object.Equal(n.parent["serviceAccount"], n.live.V) {
		return nil
	}
	return []fieldpath.Path{append(slices.Clone(n.path[:len(n.path)-1]), fields.Name("serviceAccount"))}
}

// fixedDefaults returns the defaults as fmt prints them, by NAME, PARENT.NAME or KIND:PARENT.NAME.
// The parent of a field in an item of a list is empty.
func fixedDefaults() map[string]string {
	return map[string]string{
		// Pods
		"dnsPolicy": "ClusterFirst", "restartPolicy": "Always", "schedulerName": "default-scheduler",
		"terminationGracePeriodSeconds": "30", "enableServiceLinks": "true", "securityContext": emptyMap, "resources": emptyMap,
		"terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File", "protocol": "TCP",
		"timeoutSeconds": "1", "periodSeconds": "10", "successThreshold": "1", "failureThreshold": "3",
		"httpGet.scheme": "HTTP", "httpGet.path": "/", "fieldRef.apiVersion": "v1", "resourceFieldRef.divisor": "0",
		"defaultMode": "420", "emptyDir": emptyMap,
		// Workloads
		"spec.replicas": "1", "revisionHistoryLimit": "10", "progressDeadlineSeconds": "600", "podManagementPolicy": "OrderedReady",
		"strategy.type": "RollingUpdate", "updateStrategy.type": "RollingUpdate", "rollingUpdate.partition": "0",
		"Deployment:rollingUpdate.maxSurge": "25%", "Deployment:rollingUpdate.maxUnavailable": "25%",
		"rollingUpdate.maxSurge": "0", "rollingUpdate.maxUnavailable": "1", "whenDeleted": "Retain", "whenScaled": "Retain",
		"backoffLimit": "6", "completions": "1", "parallelism": "1", "completionMode": "NonIndexed", "manualSelector": "false",
		"podReplacementPolicy": "TerminatingOrFailed", "suspend": "false", "concurrencyPolicy": "Allow",
		"successfulJobsHistoryLimit": "3", "failedJobsHistoryLimit": "1", "minReplicas": "1",
		"metrics": "[map[resource:map[name:cpu target:map[averageUtilization:80 type:Utilization]] type:Resource]]",
		// Services and network policies
		"Service:spec.type": "ClusterIP", "sessionAffinity": "None", "clientIP.timeoutSeconds": "10800",
		"internalTrafficPolicy": "Cluster", "externalTrafficPolicy": "Cluster", "allocateLoadBalancerNodePorts": "true",
		"podSelector": emptyMap,
		// Storage and Secrets
		"Secret:.type": "Opaque", "volumeMode": "Filesystem", "persistentVolumeReclaimPolicy": "Retain",
		"reclaimPolicy": "Delete", "volumeBindingMode": "Immediate",
		// Admission, definitions and priorities
		"failurePolicy": "Fail", "matchPolicy": "Equivalent", "reinvocationPolicy": "Never", "service.port": "443",
		"namespaceSelector": emptyMap, "objectSelector": emptyMap,
		"MutatingWebhookConfiguration:.timeoutSeconds": "10", "ValidatingWebhookConfiguration:.timeoutSeconds": "10",
		"conversion.strategy": "None", "preemptionPolicy": "PreemptLowerPriority",
	}
}
