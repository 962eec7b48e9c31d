package images

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Project has the facts about all manifests of a file that are known without their histories.
type Project struct {
	records map[string]*state.Record
	// built has the objects of each manifest. recorded keeps the results of listRecorded.
	built    map[string]sets.Set[object.Ref]
	recorded map[string]map[place]string
	// stopped has the built workloads with zero replicas.
	stopped sets.Set[object.Ref]
}

// NewProject takes the records by manifest, also those of manifests that were removed from the file.
func NewProject(records map[string]*state.Record, results []builder.Result) Project {
	p := Project{
		records:  records,
		built:    map[string]sets.Set[object.Ref]{},
		recorded: map[string]map[place]string{},
		stopped:  sets.New[object.Ref](),
	}
	for _, r := range results {
		p.built[r.Manifest] = sets.New[object.Ref]()
		for _, o := range r.Objects {
			p.built[r.Manifest].Insert(o.Ref())
			if hasZeroReplicas(o.Body) {
				p.stopped.Insert(o.Ref())
			}
		}
	}
	return p
}

// ListSharing returns the manifests that build an object with images together with another manifest. Their objects
// are only equal if each gets its overrides.
func ListSharing(results []builder.Result) sets.Set[string] {
	first := map[object.Ref]string{}
	sharing := sets.New[string]()
	for _, r := range results {
		for _, o := range r.Objects {
			other, isBuilt := first[o.Ref()]
			if !isBuilt {
				first[o.Ref()] = r.Manifest
			} else if len(override.ListImages(o.Body)) > 0 {
				sharing.Insert(other, r.Manifest)
			}
		}
	}
	return sharing
}

// Inheritance says where the new workloads of a manifest may find the override for a name.
type Inheritance struct {
	Manifest string
	Name     string
	Donors   []string
	// isInUse is set if the manifest already runs that image without an override.
	isInUse bool
	// mayHaveMoved is set if the donors have lost a workload, or had one of the new objects.
	mayHaveMoved bool
	// fileImages are the images that the files give to the new objects.
	fileImages []string
}

// ListInheritances returns an item for each image that a new object would get from the files, and for which another
// manifest may have an override.
func (p Project) ListInheritances(r builder.Result) []Inheritance {
	arrivals := map[string][]object.Ref{}
	fileImages := map[string][]string{}
	for _, o := range r.Objects {
		e, _ := p.records[r.Manifest].Find(o.Ref())
		if e.ContentHash != "" {
			continue
		}
		for _, image := range override.ListImages(o.Body) {
			if !isOverridden(image, r.Overrides) {
				name := override.ParseImageName(image)
				arrivals[name] = append(arrivals[name], o.Ref())
				fileImages[name] = append(fileImages[name], image)
			}
		}
	}
	var all []Inheritance
	for _, name := range slices.Sorted(maps.Keys(arrivals)) {
		in := Inheritance{Manifest: r.Manifest, Name: name, isInUse: len(p.listVersions(r.Manifest, name)) > 0}
		in.fileImages = fileImages[name]
		in.Donors, in.mayHaveMoved = p.findDonors(in, arrivals[name])
		if len(in.Donors) > 0 {
			all = append(all, in)
		}
	}
	return all
}

// findDonors prefers the manifests that had the new objects, and then those that have lost a workload. It finds none
// for an additional workload whose image is still running.
func (p Project) findDonors(in Inheritance, arrivals []object.Ref) (donors []string, mayHaveMoved bool) {
	var owners, candidates []string
	for manifest, rec := range p.records {
		if manifest == in.Manifest || !rec.Exists {
			continue
		}
		isRecorded := func(ref object.Ref) bool {
			_, found := rec.Find(ref)
			return found
		}
		if slices.ContainsFunc(arrivals, isRecorded) {
			owners = append(owners, manifest)
		}
		if mayHaveOverride(rec, in.Name) {
			candidates = append(candidates, manifest)
		}
	}
	slices.Sort(owners)
	slices.Sort(candidates)
	if len(owners) > 0 {
		return owners, true
	}
	hasLostUser := func(manifest string) bool { return slices.Contains(p.listLostNames(manifest), in.Name) }
	if p.isRunning(in.fileImages) && !slices.ContainsFunc(candidates, hasLostUser) {
		return nil, false
	}
	shrunk := slice.Filter(candidates, func(manifest string) bool { return len(p.listLostNames(manifest)) > 0 })
	if len(shrunk) > 0 || in.isInUse {
		return shrunk, true
	}
	return p.dropRepeated(candidates, in.Name), false
}

func mayHaveOverride(rec *state.Record, name string) bool {
	item := override.Item{Flag: override.FlagImage, Key: name}
	isDone := history.DescribeLastRun(rec).Result == history.Done && !rec.LastRun.RecordOnly
	return !isDone || slices.Contains(rec.LastRun.Overrides, item.String())
}

// listLostNames returns the names of the images in the recorded objects that a manifest no longer builds.
func (p Project) listLostNames(manifest string) (names []string) {
	for at, image := range p.listRecorded(manifest) {
		if !p.built[manifest].Has(at.ref) {
			names = append(names, override.ParseImageName(image))
		}
	}
	return names
}

// isRunning reports whether a recorded workload runs one of the images.
func (p Project) isRunning(images []string) bool {
	for manifest := range p.records {
		for at, image := range p.listRecorded(manifest) {
			if slices.Contains(images, image) && p.hasPods(manifest, at.ref) {
				return true
			}
		}
	}
	return false
}

// hasPods is false for a workload with zero replicas, and for a Job or a bare Pod, which may have ended long ago.
func (p Project) hasPods(manifest string, ref object.Ref) bool {
	if ref.GroupKind() == kinds.Job || ref.GroupKind() == kinds.Pod || p.stopped.Has(ref) {
		return false
	}
	e, _ := p.records[manifest].Find(ref)
	return !hasZeroReplicas(e.LastApplied())
}

func hasZeroReplicas(body map[string]any) bool {
	replicas, _ := object.NumberText(object.Field(body, "spec", "replicas"))
	return replicas == "0"
}

// dropRepeated keeps one of the manifests that have recorded the same images, since each history costs requests.
func (p Project) dropRepeated(manifests []string, name string) []string {
	var distinct []string
	seen := sets.New[string]()
	for _, manifest := range manifests {
		versions := strings.Join(p.listVersions(manifest, name), " ")
		if versions == "" || !seen.Has(versions) {
			distinct = append(distinct, manifest)
		}
		seen.Insert(versions)
	}
	return distinct
}

// HasRecordedVersions reports whether a manifest builds exactly the images of a name that its record has.
func (p Project) HasRecordedVersions(r builder.Result, name string) bool {
	built := sets.New[string]()
	for _, image := range builder.ListImages([]builder.Result{r}) {
		if override.ParseImageName(image) == name {
			built.Insert(image)
		}
	}
	return len(built) > 0 && slices.Equal(sets.List(built), p.listVersions(r.Manifest, name))
}

// listVersions returns the recorded images of a name.
func (p Project) listVersions(manifest, name string) []string {
	versions := sets.New[string]()
	for _, image := range p.listRecorded(manifest) {
		if override.ParseImageName(image) == name {
			versions.Insert(image)
		}
	}
	return sets.List(versions)
}

func (p Project) listRecorded(manifest string) map[place]string {
	if known, found := p.recorded[manifest]; found {
		return known
	}
	applied := map[place]string{}
	for _, e := range p.records[manifest].Entries {
		for field, image := range override.ListImages(e.LastApplied()) {
			applied[place{e.Key.Ref(), field}] = image
		}
	}
	p.recorded[manifest] = applied
	return applied
}

// Inherit adds the override of the donors to a manifest in c.Own. known has the overrides of the donors.
func (c Choice) Inherit(in Inheritance, known map[string]Overrides) {
	own := c.Own[in.Manifest]
	inherited := in.choose(known)
	hasAnswer := func(d Deployed) bool { return d.Image != "" || d.ReadErr != nil }
	if hasAnswer(own.ByName[in.Name]) || !hasAnswer(inherited) {
		return
	}
	byName := map[string]Deployed{}
	maps.Copy(byName, own.ByName)
	byName[in.Name] = inherited
	own.ByName = byName
	c.Own[in.Manifest] = own
}

// isUnrelated reports whether a new workload asks for another version than the one that an override has replaced. For
// example, a new postgres:13 must not get the override of a postgres:16 that stays in its manifest.
func (in Inheritance) isUnrelated(found Deployed) bool {
	keepsTag := override.ParseImageName(found.Image) == found.Image
	if in.mayHaveMoved || keepsTag || len(found.FileImages) == 0 {
		return false
	}
	return !sets.New(found.FileImages...).HasAny(in.fileImages...)
}

// choose returns a zero value if no donor has an override.
func (in Inheritance) choose(known map[string]Overrides) Deployed {
	var chosen Deployed
	for _, donor := range in.Donors {
		found := known[donor].ByName[in.Name]
		switch {
		case found.ReadErr != nil:
			found.ReadErr = fmt.Errorf("manifest %s had an override for it: %w", donor, found.ReadErr)
			return found
		case found.Image == "" && in.mayHaveMoved && known[donor].ReadErr != nil:
			return Deployed{ReadErr: fmt.Errorf("manifest %s may have an override for it: %w", donor, known[donor].ReadErr)}
		case found.Image == "", in.isUnrelated(found):
		case in.isInUse:
			err := fmt.Errorf("a new workload may come from manifest %s, which runs %s, but the other workloads have no override",
				donor, found.Image)
			return Deployed{ReadErr: err, liveName: found.Image}
		case chosen.Image == "":
			chosen = found
			chosen.FromManifest = donor
		case chosen.Image != found.Image:
			err := fmt.Errorf("manifest %s runs %s, and manifest %s runs %s", chosen.FromManifest, chosen.Image, donor, found.Image)
			return Deployed{ReadErr: err, liveName: found.Image}
		}
	}
	return chosen
}
