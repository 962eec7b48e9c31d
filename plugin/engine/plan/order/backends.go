package order

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

const workloadsGroup = "workloads"

// afterBackends lets webhook configurations and APIServices wait until the workloads behind
// them are ready. A webhook without a server refuses every object that it matches, even
// those that its server needs. The other workloads only come first, because the backend may
// be one of them without a Service in the run. A configuration that blocks nothing doesn't wait, since its server
// may need it to start.
//
// A Job that patches such an object runs after it. If the object were missing, the Job
// would fail.
func afterBackends(s *orderSide) {
	var callers []int
	for _, i := range s.members {
		if callsService(s.objects[i].Ref, s.body(i)) {
			callers = append(callers, i)
		}
	}
	if len(callers) == 0 {
		return
	}
	for _, i := range s.members {
		ref := s.objects[i].Ref
		switch {
		case ref.Group == "batch" && linkPatched(s, callers, i):
		case kinds.IsWorkload(ref):
			s.link(s.group(workloadsGroup), Edge{On: i, Why: workloadsGroup})
		}
	}
	pods := workloadsByNamespace(s)
	for _, i := range callers {
		if !s.objects[i].BlocksNothing {
			linkBackends(s, pods, i, i)
		}
	}
}

// callsService reports whether an object makes the API server call a Service or a URL.
// CustomResourceDefinitions with a conversion webhook don't count: their backends mostly
// need the kind to start, so the custom objects wait instead.
func callsService(ref object.Ref, body map[string]any) bool {
	return kinds.IsWebhookConfiguration(ref) ||
		(ref.Group == groupRegistration && fields.MapAt(body, "spec", "service") != nil)
}

// linkBackends lets a node wait for the Services of a caller, and for the workloads that they select.
func linkBackends(s *orderSide, pods map[string][]int, later, caller int) {
	s.link(later, Edge{On: s.group(workloadsGroup), Why: "workloads come before webhooks"})
	hard := !kinds.IsWebhookConfiguration(s.objects[caller].Ref) || failsClosed(s.body(caller))
	for _, service := range s.listEarlier(caller) {
		at, ok := s.byRef[service]
		if !ok {
			continue
		}
		s.link(later, Edge{On: at, Hard: hard, Origin: Preferred, Why: "the Service behind it"})
		for _, i := range selectWorkloads(s, pods, at) {
			s.link(later, Edge{On: i, Need: NeedReady, Hard: hard, Origin: Preferred, Why: "the workload behind it"})
		}
	}
}

// linkPatched lets a Job wait for the webhook configurations and APIServices that it
// patches. It reports whether there are any.
func linkPatched(s *orderSide, callers []int, job int) bool {
	words := podWords(kinds.PodSpec(s.objects[job].Ref, s.body(job)))
	found := false
	for _, i := range callers {
		ref := s.objects[i].Ref
		kind := "webhook"
		if !kinds.IsWebhookConfiguration(ref) {
			kind = "apiservice"
		}
		if mentionsObject(words, kind, ref.Name) {
			found = true
			s.link(job, Edge{On: i, Hard: true, Origin: Preferred, Why: "the " + ref.Kind + " that it patches"})
			linkSkippedBackends(s, job, []int{i}) // the certificate that it copies exists when the server is ready
		}
	}
	return found
}

// podWords splits the commands and variables of a Pod's containers into words.
// --webhook-name=NAME is two words, as is validatingwebhookconfiguration/NAME.
func podWords(pod map[string]any) []string {
	var parts []string
	for _, list := range []string{"initContainers", "containers"} {
		for _, container := range fields.MapsAt(pod, list) {
			parts = append(parts, readStrings(container["command"])...)
			parts = append(parts, readStrings(container["args"])...)
			for _, variable := range fields.MapsAt(container, "env") {
				parts = append(parts, fields.TextAt(variable, "name"), fields.TextAt(variable, "value"))
			}
		}
	}
	return strings.FieldsFunc(strings.Join(parts, " "), func(r rune) bool {
		return strings.ContainsRune("=/,\"' \t\n", r)
	})
}

// mentionsObject reports whether a command names an object after a word with its kind. The name
// alone doesn't count, since Secrets and Services often have the same one.
func mentionsObject(words []string, kind, name string) bool {
	for i, word := range words {
		if i > 0 && word == name && strings.Contains(strings.ToLower(words[i-1]), kind) {
			return true
		}
	}
	return false
}

// workloadsByNamespace lists the workloads that can answer requests, so no Jobs.
func workloadsByNamespace(s *orderSide) map[string][]int {
	out := map[string][]int{}
	for _, i := range s.members {
		ref := s.objects[i].Ref
		if kinds.IsWorkload(ref) && !kinds.FindWorkload(ref.GroupKind()).Ends {
			out[ref.Namespace] = append(out[ref.Namespace], i)
		}
	}
	return out
}

// selectWorkloads lists the workloads whose Pods a Service selects.
func selectWorkloads(s *orderSide, pods map[string][]int, service int) (out []int) {
	ref := s.objects[service].Ref
	selector := links.FindSelector(ref, s.body(service))
	for _, i := range pods[ref.Namespace] {
		template := kinds.Template(s.objects[i].Ref, s.body(i))
		if selector != nil && selector.Matches(kinds.ReadLabels(fields.MapAt(template, "metadata", "labels"))) {
			out = append(out, i)
		}
	}
	return out
}
