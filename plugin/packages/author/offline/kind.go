package offline

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// isKind reports whether an object has the kind of a binding. The kind may be a plural or a
// short name, in any case. Without a cluster, isKind forms plurals by the rules of English, and
// knows only the short names of built-in kinds.
func isKind(body map[string]any, apiVersion, kind string) bool {
	version, _ := body["apiVersion"].(string)
	return (apiVersion == "" || apiVersion == version) && isNamed(body, kind)
}

// isGroupKind works like isKind, but accepts any version of the group.
func isGroupKind(body map[string]any, apiVersion, kind string) bool {
	version, _ := body["apiVersion"].(string)
	wanted, _ := schema.ParseGroupVersion(apiVersion)
	found, _ := schema.ParseGroupVersion(version)
	return (apiVersion == "" || wanted.Group == found.Group) && isNamed(body, kind)
}

func isNamed(body map[string]any, kind string) bool {
	own, _ := body["kind"].(string)
	own = strings.ToLower(own)
	kind = strings.ToLower(kind)
	return kind == own || kind == plural(own) || shortNames()[kind] == own
}

func plural(kind string) string {
	switch {
	case strings.HasSuffix(kind, "y") && !strings.HasSuffix(kind, "ay") && !strings.HasSuffix(kind, "ey"):
		return strings.TrimSuffix(kind, "y") + "ies"
	case strings.HasSuffix(kind, "s"), strings.HasSuffix(kind, "x"), strings.HasSuffix(kind, "ch"):
		return kind + "es"
	}
	return kind + "s"
}

func shortNames() map[string]string {
	return map[string]string{
		"cm": "configmap", "ep": "endpoints", "ev": "event", "limits": "limitrange", "ns": "namespace", "no": "node",
		"pvc": "persistentvolumeclaim", "pv": "persistentvolume", "po": "pod", "rc": "replicationcontroller",
		"quota": "resourcequota", "sa": "serviceaccount", "svc": "service", "crd": "customresourcedefinition",
		"crds": "customresourcedefinition", "ds": "daemonset", "deploy": "deployment", "rs": "replicaset",
		"sts": "statefulset", "hpa": "horizontalpodautoscaler", "cj": "cronjob", "csr": "certificatesigningrequest",
		"ing": "ingress", "netpol": "networkpolicy", "pdb": "poddisruptionbudget", "pc": "priorityclass", "sc": "storageclass",
	}
}
