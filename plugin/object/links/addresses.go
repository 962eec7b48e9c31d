package links

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ListAddressTexts returns the strings of an object that may be addresses. find returns the settings of a workload.
func ListAddressTexts(ref object.Ref, body map[string]any, find func(object.Ref) map[string]any) (texts []string) {
	kind := ref.GroupKind()
	switch {
	case kinds.IsWorkload(ref):
		texts = listStrings(kinds.ListArguments(kinds.PodSpec(ref, body)))
		for _, source := range ListTargets(ref, body, func(l Link) bool { return l.IsContent() }) {
			texts = append(texts, ListAddressTexts(source, find(source), find)...)
		}
	case kind == kinds.ConfigMap:
		texts = listStrings(slices.Collect(maps.Values(fields.MapAt(body, "data"))))
	case kind == kinds.Secret:
		for _, encoded := range fields.MapAt(object.FoldStringData(body), "data") {
			if value, err := base64.StdEncoding.DecodeString(fmt.Sprint(encoded)); err == nil {
				texts = append(texts, string(value))
			}
		}
	case kind == kinds.Service:
		texts = listStrings(object.Field(body, "spec", "externalName"))
	case HasBackends(kind):
		texts = listStrings([]any{body["spec"], object.Field(body, "metadata", "annotations")})
	case !kinds.IsBuiltIn(ref.Group):
		texts = listStrings(body)
	}
	return texts
}

// otherNameKey matches the keys whose values name labels or other kinds. They are often named like a Service.
var otherNameKey = regexp.MustCompile(`(?i)^(metadata|status|scaleTargetRef)$|selector|labels|secret|account|claim|image`)

func listStrings(value any) (texts []string) {
	switch value := value.(type) {
	case string:
		return []string{value}
	case []any:
		for _, item := range value {
			texts = append(texts, listStrings(item)...)
		}
	case map[string]any:
		name := fields.TextAt(value, "name")
		if name != "" && value["kind"] != nil && value["kind"] != kinds.Service.Kind {
			return nil
		}
		namespace := fields.TextAt(value, "namespace")
		if name != "" && namespace != "" {
			return []string{name + "." + namespace}
		}
		for key, item := range value {
			if !otherNameKey.MatchString(key) {
				texts = append(texts, listStrings(item)...)
			}
		}
	}
	return texts
}

var (
	// hostPattern matches a word with the slashes before it. After a single slash, it is a part of a path.
	hostPattern = regexp.MustCompile(`(/*)([\w.-]+)`)
	// podPrefix matches the Pod of a StatefulSet in front of its Service.
	podPrefix = regexp.MustCompile(`^[\w-]+-\d+\.`)
)

// CountServices counts how often texts in a namespace name each Service, as a host or by the variable with its address.
func CountServices(namespace string, texts []string) map[object.Ref]int {
	counts := map[object.Ref]int{}
	for _, text := range texts {
		for _, match := range hostPattern.FindAllStringSubmatch(text, -1) {
			if match[1] == "/" {
				continue
			}
			host := strings.Trim(match[2], ".")
			counts[resolveHost(namespace, host)]++
			if podPrefix.MatchString(host) {
				counts[resolveHost(namespace, podPrefix.ReplaceAllString(host, ""))]++
			}
		}
	}
	return counts
}

// resolveHost returns the Service that the cluster's DNS would find. It is zero for a public host name.
func resolveHost(namespace, host string) object.Ref {
	if name, isVariable := strings.CutSuffix(host, "_SERVICE_HOST"); isVariable {
		host = strings.ToLower(strings.ReplaceAll(name, "_", "-"))
	}
	name, rest, _ := strings.Cut(host, ".")
	ownNamespace, domain, _ := strings.Cut(rest, ".")
	if domain != "" && !strings.HasPrefix(domain+".", "svc.") {
		return object.Ref{}
	}
	return object.Ref{Kind: kinds.Service.Kind, Namespace: cmp.Or(ownNamespace, namespace), Name: name}
}
