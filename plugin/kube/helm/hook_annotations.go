package helm

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ReadHook reads the annotations that make an object a hook. Helm ignores a hook without
// events.
func ReadHook(o object.Object) (h Hook, isHook bool, warnings []object.Warning) {
	read := annotationReader{of: o}
	words := o.Annotation(HookAnnotation)
	if words == "" {
		return Hook{}, false, nil
	}
	h = Hook{Object: o, DeletePolicies: read.policies(), Weight: read.weight()}
	for word := range strings.SplitSeq(words, ",") {
		word = strings.ToLower(strings.TrimSpace(word))
		event, known := parseEvent(word)
		if !known {
			read.warn("%s: %q isn't a hook event, so this hook never runs", HookAnnotation, word)
			h.Events = nil
			break
		}
		h.Events = append(h.Events, event)
	}
	return h, true, read.warnings
}

// annotationReader reads the annotations of one object and collects warnings.
type annotationReader struct {
	of       object.Object
	warnings []object.Warning
}

func (r *annotationReader) warn(text string, args ...any) {
	ref := r.of.Ref()
	r.warnings = append(r.warnings, object.Warning{Origin: r.of.Origin, Ref: &ref, Text: fmt.Sprintf(text, args...)})
}

func (r *annotationReader) weight() int {
	text := r.of.Annotation(HookWeightAnnotation)
	if text == "" {
		return 0
	}
	weight, err := strconv.Atoi(text)
	if err != nil {
		r.warn("%s: wanted a whole number, found %q; 0 is used", HookWeightAnnotation, text)
		return 0
	}
	return weight
}

func (r *annotationReader) policies() []DeletePolicy {
	var policies []DeletePolicy
	for word := range strings.SplitSeq(r.of.Annotation(DeletePolicyAnnotation), ",") {
		policy := DeletePolicy(strings.ToLower(strings.TrimSpace(word)))
		switch policy {
		case BeforeCreation, OnSuccess, OnFailure:
			policies = append(policies, policy)
		case "":
		default:
			r.warn("%s: %q isn't a delete policy and is ignored", DeletePolicyAnnotation, policy)
		}
	}
	if len(policies) == 0 {
		return []DeletePolicy{BeforeCreation}
	}
	return policies
}

// HookOfAnnotation is on every hook that this tool creates for a manifest. Its value is MANIFEST/RELEASE.
const HookOfAnnotation = "tazuna.pepabo.com/hook-of"
