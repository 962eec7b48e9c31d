package recorded

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxFields limits the fields in a refusal.
const maxFields = 3

// Release is a deployed revision with new images.
type Release struct {
	// Revision is the continued one, with the overrides of the new one.
	Revision history.Revision
	// Images apply to the recorded objects. Workloads are the entries that have one of them, and Kept all others.
	Images    override.Images
	Workloads []state.Entry
	Kept      []object.Ref
	// Warnings name the other fields that have an old image.
	Warnings []object.Warning

	record   *state.Record
	deployed []history.Override
}

// NewRelease takes the revisions that have begun to write, and the arguments of --image.
func NewRelease(rec *state.Record, revisions []history.Revision, typed override.Images) (*Release, error) {
	if err := checkInput(rec, revisions); err != nil {
		return nil, err
	}
	if len(revisions) == 0 {
		return nil, needFiles("it has no history")
	}
	names := sets.New[string]()
	for _, item := range typed.Items() {
		names.Insert(item.Key)
	}
	base, err := findBase(rec, revisions, names)
	if err != nil {
		return nil, err
	}
	r := &Release{Revision: base, record: rec, deployed: listDeployed(rec, base)}
	r.Revision.Settings.SetImages = sets.List(names)
	var arguments []string
	r.Revision.Overrides, arguments = replaceOverrides(r.deployed, typed.Items())
	r.Images, err = override.ParseImages(arguments)
	if err != nil {
		return nil, err
	}
	return r, r.selectWorkloads()
}

func (r *Release) selectWorkloads() error {
	byName := map[string]sets.Set[string]{}
	for _, e := range r.record.Entries {
		if slices.Contains(r.Revision.Leftover, e.Key.Ref()) {
			r.Kept = append(r.Kept, e.Key.Ref())
			continue
		}
		if err := r.addEntry(e); err != nil {
			return err
		}
		for _, image := range override.ListImages(e.LastApplied()) {
			name := override.ParseImageName(image)
			byName[name] = sets.New(image).Union(byName[name])
		}
	}
	fileImages := map[string][]string{}
	for _, item := range r.Images.Items() {
		if byName[item.Key] == nil {
			return input.ExplainUnmatchedImage(item, slices.Sorted(maps.Keys(byName)))
		}
		if !slices.ContainsFunc(r.deployed, func(o history.Override) bool { return o.Image != "" && nameResult(o) == item.Key }) {
			fileImages[item.Key] = sets.List(byName[item.Key])
		}
	}
	maps.Copy(fileImages, r.Revision.Settings.FileImages)
	r.Revision.Settings.FileImages = fileImages
	return nil
}

func (r *Release) addEntry(e state.Entry) error {
	ref := e.Key.Ref()
	body := e.LastApplied()
	if body == nil && (kinds.IsWorkload(ref) || !kinds.IsBuiltIn(ref.Group)) {
		return needFiles("the record lacks the content of %s", ref.Brief())
	}
	for _, text := range r.Images.FindRemains(body) {
		r.Warnings = append(r.Warnings, object.Warning{Ref: &ref, Text: text})
	}
	_, matched, err := r.Images.Apply(body)
	switch {
	case err != nil:
		return err
	case len(matched) == 0:
		r.Kept = append(r.Kept, ref)
	case ref.GroupKind() == kinds.Job:
		return needFiles("%s has that image, and may be a migration", ref.Brief())
	default:
		r.Workloads = append(r.Workloads, e)
	}
	return nil
}

// RefuseOtherChanges is the rule that lets a plan write nothing but the images.
func (r *Release) RefuseOtherChanges(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, o := range d.Plan.Objects {
		var others []string
		for _, difference := range o.Differences {
			if !r.isNewImage(difference) {
				others = append(others, difference.Path)
			}
		}
		switch {
		case o.Op == plan.OpCreate:
			decided = append(decided, planner.SetOp(o, plan.OpRefuse, "it is missing, and a run without files only changes images"))
		case o.Op != plan.OpNone && o.Op != plan.OpError && len(others) > 0:
			decided = append(decided, planner.SetOp(o, plan.OpRefuse, "a run without files only changes images, but it would also change "+
				wording.List(others, maxFields)+": apply the files, or undo that edit"))
		}
	}
	return decided, nil
}

func (r *Release) isNewImage(d plan.Difference) bool {
	image, _ := d.Desired.(string)
	return slices.ContainsFunc(r.Images.Items(), func(item override.Item) bool { return item.HasProduced(image) })
}

// DigestFiles returns history.Revision.FilesDigest, as files with these images would have it.
func (r *Release) DigestFiles(p *plan.Plan) string {
	planned := map[object.Ref]string{}
	for _, o := range slices.Concat(p.Objects, p.Omitted) {
		planned[o.Ref] = o.ContentHash
	}
	return digest(r.record, r.Revision.Leftover, planned)
}

// DefaultNamespace returns that of the continued revision.
func (r *Release) DefaultNamespace() string {
	return cmp.Or(r.Revision.Settings.DefaultNamespace, r.record.DefaultNamespace)
}
