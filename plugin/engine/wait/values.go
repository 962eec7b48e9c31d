package wait

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// isOverwritten reports whether a workload has lost a value that the run has set in its Pod template. Its readiness
// then says nothing about the run.
func (s *subject) isOverwritten(now *unstructured.Unstructured) bool {
	o := s.Planned
	written := s.first
	byHand := s.config.Plan.Rules
	if written == nil || !kinds.FindWorkload(o.Ref.GroupKind()).RollsOut || now.GetGeneration() == written.GetGeneration() {
		return false
	}
	m := valueMatcher{mayDropTag: !hasImageByHand(now, byHand)}
	if !o.RestartsPods() {
		// No difference tells the run's fields from those that a controller resets, so only the images count.
		hasOwnTemplate := o.Past.Awaited || o.Op == plan.OpCreate
		return hasOwnTemplate && m.hasOtherImage(o.Ref, written.Object, now.Object)
	}
	var finder fields.Finder
	return slices.ContainsFunc(o.Differences, func(d plan.Difference) bool {
		if !d.RestartsPods || isSetByController(d, byHand) {
			return false
		}
		earlier := finder.Lookup(o.Live, d.At).V
		ours := finder.Lookup(written.Object, d.At).V
		return !m.keepsChange(earlier, ours, finder.Lookup(now.Object, d.At).V)
	})
}

// isSetByController reports whether a program has set the earlier value. It sets that value again after every run.
func isSetByController(d plan.Difference, byHand *rules.Config) bool {
	isProgram := func(a compare.Author) bool { return !byHand.IsByHand(a.Manager, a.Operation) }
	return d.Verdict == plan.VerdictServer || (d.IsForeign() && slices.ContainsFunc(d.Authors, isProgram))
}

// hasImageByHand reports whether a person's tool owns an image of a workload.
func hasImageByHand(live *unstructured.Unstructured, byHand *rules.Config) bool {
	for _, e := range live.GetManagedFields() {
		ownsImage := e.FieldsV1 != nil && strings.Contains(e.FieldsV1.String(), `"f:image"`)
		if ownsImage && byHand.IsByHand(e.Manager, string(e.Operation)) {
			return true
		}
	}
	return false
}

// valueMatcher compares live values with those of the run.
type valueMatcher struct {
	// mayDropTag accepts a digest in place of our tag. From a person, that is another image.
	mayDropTag bool
}

// keepsChange reports whether a field still has the change from earlier to ours. nil is a missing field.
func (m valueMatcher) keepsChange(earlier, ours, live any) bool {
	switch {
	case object.Equal(earlier, ours), object.Equal(live, ours):
		return true
	case object.Equal(live, earlier):
		return false
	case ours == nil:
		return isExtensible(earlier) && !m.containsValue(live, earlier)
	default:
		return m.containsValue(live, ours)
	}
}

// isExtensible reports whether other managers can add to a value: a mapping, or a list of mappings.
func isExtensible(value any) bool {
	if list, isList := value.([]any); isList {
		return slices.ContainsFunc(list, isExtensible)
	}
	_, isMap := value.(map[string]any)
	return isMap
}

// containsValue reports whether live equals part, apart from additions and pinned images.
func (m valueMatcher) containsValue(live, part any) bool {
	switch part := part.(type) {
	case map[string]any:
		mapping, _ := live.(map[string]any)
		for key, value := range part {
			if !m.containsValue(mapping[key], value) {
				return false
			}
		}
		return true
	case []any:
		if isExtensible(part) {
			items, _ := live.([]any)
			return m.containsItems(items, part)
		}
	case string:
		text, _ := live.(string)
		return text == part || m.isPinnedImage(text, part)
	}
	return object.Equal(live, part)
}

func (m valueMatcher) containsItems(live, part []any) bool {
	for _, wanted := range part {
		if !slices.ContainsFunc(live, func(item any) bool { return m.containsValue(item, wanted) }) {
			return false
		}
	}
	return true
}

var (
	imageTag        = regexp.MustCompile(`:[^:/]+$`)
	defaultRegistry = regexp.MustCompile(`^((index\.)?docker\.io/)?(library/)?`)
)

// isPinnedImage reports whether live is an image with its digest. A controller may drop the tag, and add the default
// registry.
func (m valueMatcher) isPinnedImage(live, image string) bool {
	name, _, hasDigest := strings.Cut(live, "@sha256:")
	if m.mayDropTag && !imageTag.MatchString(name) {
		image = imageTag.ReplaceAllString(image, "")
	}
	return hasDigest && defaultRegistry.ReplaceAllString(name, "") == defaultRegistry.ReplaceAllString(image, "")
}

func (m valueMatcher) hasOtherImage(ref object.Ref, before, now map[string]any) bool {
	images := map[string]string{}
	for _, container := range kinds.Containers(kinds.PodSpec(ref, before)) {
		images[fields.TextAt(container, "name")] = fields.TextAt(container, "image")
	}
	return slices.ContainsFunc(kinds.Containers(kinds.PodSpec(ref, now)), func(container map[string]any) bool {
		image, wasThere := images[fields.TextAt(container, "name")]
		return wasThere && !m.containsValue(container["image"], image)
	})
}
