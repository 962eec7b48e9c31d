package difference

import (
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// shortDigestBytes has room for "sha256:" and twelve digits.
const shortDigestBytes = 19

// runningImage is the image of one container.
type runningImage struct {
	path fieldpath.Path
	// name is that of the spec, and digest that of the status.
	name, digest string
	// isLocal is set if the runtime only knows its own ID. That ID can't be compared with the digest of a registry.
	isLocal bool
}

// compareDigests returns the containers whose tag has another content in a ready Pod.
func (s *search) compareDigests() (items []item) {
	if s.trouble.Pod.Unstructured == nil {
		return nil
	}
	readyPods := s.listReadyPods()
	for _, own := range listRunningImages(s.trouble.Pod.Object) {
		for _, pod := range readyPods {
			others := listRunningImages(pod.Object)
			i := slices.IndexFunc(others, own.isOtherContent)
			if i >= 0 {
				items = append(items, s.describeDigests(others[i], own, pod.GetName()))
				break
			}
		}
	}
	return items
}

// listRunningImages leaves out the images that a digest pins, and those that aren't pulled yet.
func listRunningImages(pod map[string]any) (all []runningImage) {
	for _, list := range [][2]string{{"initContainers", "initContainerStatuses"}, {"containers", "containerStatuses"}} {
		for _, status := range fields.MapsAt(fields.MapAt(pod, "status"), list[1]) {
			path := fieldpath.MakePathOrDie("spec", list[0], fieldpath.KeyByFields("name", fields.TextAt(status, "name")), "image")
			name, _ := fields.Lookup(pod, path).V.(string)
			id := fields.TextAt(status, "imageID")
			start := strings.LastIndex(id, "sha256:")
			if name != "" && start >= 0 && !strings.Contains(name, "@") {
				all = append(all, runningImage{path: path, name: name, digest: id[start:], isLocal: !strings.Contains(id, "@")})
			}
		}
	}
	return all
}

func (i runningImage) isOtherContent(other runningImage) bool {
	isSameTag := i.path.Equals(other.path) && i.name == other.name
	return isSameTag && i.isLocal == other.isLocal && i.digest != other.digest
}

func (i runningImage) String() string {
	return i.name + "@" + i.digest[:min(len(i.digest), shortDigestBytes)]
}

// describeDigests writes both images into the Pod, so that the rules which mask that field apply.
func (s *search) describeDigests(ready, own runningImage, readyPod string) item {
	pod := normalizePod(s.trouble.Pod.Object)
	c := change{path: own.path, before: ready.String(), after: own.String()}
	masked := s.maskSides(fields.Set(pod, c.path, c.before), fields.Set(pod, c.path, c.after))
	it := s.describe(c, masked, false)
	it.Type = facts.InDigest
	it.Kind = kinds.Pod.Kind
	it.Name = readyPod
	return it
}
