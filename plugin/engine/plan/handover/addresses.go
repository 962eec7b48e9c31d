package handover

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Any object may have the address of a Service: an unknown kind of route, a client, or the settings of a client.

// findAddressMoves returns the moves of an update that replaces the name of a departing Service by that of a new one.
func (s *search) findAddressMoves(ctx context.Context, o *plan.Object) ([]move, error) {
	if o.Op != plan.OpUpdate || !s.hasDepartingService {
		return nil, nil
	}
	before := countServices(o.Ref.Namespace, listAddressTexts(o.Ref, o.Live, s.findCurrent))
	after := countServices(o.Ref.Namespace, listAddressTexts(o.Ref, o.PredictResult(), s.findDesired))
	var dropped, added []object.Ref
	for ref, count := range before {
		if count > after[ref] && s.departing[ref] != nil {
			dropped = append(dropped, ref)
		}
	}
	for _, ref := range slices.SortedFunc(maps.Keys(after), object.CompareRefs) {
		if after[ref] > before[ref] && s.isNewTarget(ref, o) {
			added = append(added, ref)
		}
	}
	moves, err := s.findMoves(ctx, dropped, added...)
	for i := range moves {
		moves[i].purpose = plan.ForAddress
	}
	return moves, err
}

// isNewTarget reports whether the run creates a Service or starts its Pods, and these Pods don't need the client.
func (s *search) isNewTarget(service object.Ref, client *plan.Object) bool {
	backends := s.selectStarting(service.Namespace, links.FindSelector(service, s.findDesired(service)))
	provided := sets.New(client.Ref)
	if !kinds.IsBuiltIn(client.Ref.Group) { // such as the Secret of a certificate
		provided.Insert(links.ListMentions(client.Ref, client.Desired.Body)...)
	}
	for _, workload := range backends {
		needs := links.ListTargets(workload.Ref, workload.Desired.Body, func(links.Link) bool { return true })
		if workload == client || provided.HasAny(needs...) {
			return false
		}
	}
	return len(backends) > 0 || s.isCreated(service)
}

// followSettings lets a workload wait for its settings if those wait for an address. An optional reference has no order otherwise.
func (s *search) followSettings(o *plan.Object) {
	if !s.hasDepartingService || !kinds.IsWorkload(o.Ref) || !o.Op.Writes() {
		return
	}
	for _, l := range links.Find(o.Ref, o.Desired.Body) {
		settings := s.desired[l.Target]
		if l.IsContent() && settings != nil && settings.Handover.HasWait(plan.ForAddress) {
			addWait(o, plan.Wait{For: l.Target, Until: plan.UntilWritten, Purpose: plan.ForAddress})
		}
	}
}

// findCurrent returns an object of the run as it is now, or nil.
func (s *search) findCurrent(ref object.Ref) map[string]any {
	switch {
	case s.departing[ref] != nil:
		return s.departing[ref].Live
	case s.desired[ref] != nil:
		return s.desired[ref].ReadCurrent()
	}
	return nil
}

// findDesired returns an object of the files, or nil.
func (s *search) findDesired(ref object.Ref) map[string]any {
	if s.desired[ref] == nil {
		return nil
	}
	return s.desired[ref].Desired.Body
}

// listAddressTexts returns the strings of an object that may be addresses. find returns the settings of a workload.
func listAddressTexts(ref object.Ref, body map[string]any, find func(object.Ref) map[string]any) (texts []string) {
	kind := ref.GroupKind()
	switch {
	case kinds.IsWorkload(ref):
		texts = listStrings(kinds.ListArguments(kinds.PodSpec(ref, body)))
		for _, source := range links.ListTargets(ref, body, func(l links.Link) bool { return l.IsContent() }) {
			texts = append(texts, listAddressTexts(source, find(source), find)...)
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
	case links.HasBackends(kind):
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

// countServices counts how often texts in a namespace name each Service, as a host or by the variable with its address.
func countServices(namespace string, texts []string) map[object.Ref]int {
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
