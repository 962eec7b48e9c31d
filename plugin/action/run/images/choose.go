package images

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Choice decides about the images of a run. A typed image wins over a promoted one, and that over a kept one.
type Choice struct {
	// Typed has the names of --image, Keeps is --keep-images, and From is the environment of --images-from or "".
	Typed sets.Set[string]
	Keeps bool
	From  string
	// Own and Source have the installations of the run and of From, by manifest.
	Own, Source map[string]Overrides
}

// List returns the images to build with, sorted by manifest and name.
func (c Choice) List() []saved.Image {
	var all []saved.Image
	for _, manifest := range sets.List(sets.KeySet(c.Own)) {
		for _, name := range c.listNames(manifest) {
			image, err := c.choose(manifest, name)
			if err == nil && image.Image != "" { // Check reports the error
				all = append(all, image)
			}
		}
	}
	return all
}

func (c Choice) listNames(manifest string) []string {
	return sets.List(sets.KeySet(c.Own[manifest].ByName).Union(sets.KeySet(c.Source[manifest].ByName)).Difference(c.Typed))
}

// choose returns a result without an image if the files decide.
func (c Choice) choose(manifest, name string) (saved.Image, error) {
	own := c.Own[manifest].ByName[name]
	source := c.Source[manifest].ByName[name]
	last := c.Source[manifest].last
	switch {
	case source.ReadErr != nil:
		return saved.Image{}, fmt.Errorf("the image %s of environment %s is unknown: %w", name, c.From, source.ReadErr)
	case source.Image != "" && last.isComplete() && source.Revision != last.Number:
		return saved.Image{}, fmt.Errorf("environment %s runs %s, but its last run had no such override",
			c.From, source.Image)
	case source.Image != "":
		return saved.Image{
			Manifest:    manifest,
			Name:        name,
			Image:       source.Image,
			Environment: c.From,
			Revision:    source.Revision,
		}, nil
	case own.ReadErr != nil:
		return saved.Image{}, fmt.Errorf("the deployed image %s is unknown: %w", name, own.ReadErr)
	case own.Image != "" && !c.Keeps:
		return saved.Image{}, fmt.Errorf("environment %s has no override for %s. Add --keep-images to keep %s",
			c.From, name, own.Image)
	}
	return saved.Image{
		Manifest:     manifest,
		Name:         name,
		Image:        own.Image,
		Revision:     own.Revision,
		FromManifest: own.FromManifest,
		FileImages:   own.FileImages,
	}, nil
}

// Check returns the reasons to refuse the selected manifests, which were built with List. A name that the files
// don't use is no reason.
func (c Choice) Check(results []builder.Result) error {
	var failed []error
	for _, r := range results {
		if err := c.checkManifest(r); err != nil {
			failed = append(failed, fmt.Errorf("manifest %s: %w", r.Manifest, err))
		}
	}
	if len(failed) == 0 && c.From != "" && !slices.ContainsFunc(results, c.usesSource) {
		return fmt.Errorf("environment %s runs no --image override that these files use: deploy there with --image first, or omit --images-from", c.From)
	}
	return errors.Join(failed...)
}

func (c Choice) checkManifest(r builder.Result) error {
	source := c.Source[r.Manifest]
	if source.Result != "" && source.Result != history.Done && source.Result != history.Partial {
		return fmt.Errorf("the last run in environment %s didn't succeed (%s): repeat it or roll it back first",
			c.From, source.Result)
	}
	var failed []error
	for _, name := range ListFromFiles(r) {
		if err := c.checkName(r, name); err != nil {
			failed = append(failed, suggestImageFlag(err, name, c.findLiveImage(r.Manifest, name)))
		}
	}
	return errors.Join(failed...)
}

// checkName returns an error unless a manifest may get an image from its files.
func (c Choice) checkName(r builder.Result, name string) error {
	if _, err := c.choose(r.Manifest, name); err != nil {
		return err
	}
	if err := errors.Join(c.Source[r.Manifest].ReadErr, c.Own[r.Manifest].ReadErr); err != nil {
		return fmt.Errorf("%s may have an override: %w", name, err)
	}
	if c.Source[r.Manifest].Result != "" {
		return nil
	}
	for _, other := range sets.List(sets.KeySet(c.Source)) {
		found := c.Source[other].ByName[name]
		if found.Image != "" || found.ReadErr != nil || c.Source[other].ReadErr != nil {
			return fmt.Errorf("it has no record in environment %s, where manifest %s may have an override for %s",
				c.From, other, name)
		}
	}
	return nil
}

func (c Choice) usesSource(r builder.Result) bool {
	return slices.ContainsFunc(r.Overrides, func(item override.Item) bool {
		return item.Flag == override.FlagImage && c.Source[r.Manifest].ByName[item.Key].Image != ""
	})
}

// ListFromFiles returns the sorted names of a manifest's images that no override has set.
func ListFromFiles(r builder.Result) []string {
	names := sets.New[string]()
	for _, image := range builder.ListImages([]builder.Result{r}) {
		if !isOverridden(image, r.Overrides) {
			names.Insert(override.ParseImageName(image))
		}
	}
	return sets.List(names)
}

func isOverridden(image string, overrides []override.Item) bool {
	return slices.ContainsFunc(overrides, func(item override.Item) bool {
		return item.Flag == override.FlagImage && item.HasProduced(image)
	})
}

// findLiveImage returns a placeholder if neither environment tells the image.
func (c Choice) findLiveImage(manifest, name string) string {
	own := c.Own[manifest].ByName[name]
	source := c.Source[manifest].ByName[name]
	return cmp.Or(own.liveName, own.Image, source.liveName, source.Image, "IMAGE")
}

// suggestImageFlag keeps the registry of the live image, since the name in the files may lack it.
func suggestImageFlag(err error, name, live string) error {
	switch liveName := override.ParseImageName(live); liveName {
	case name, "", "*": // an override without a name only sets the tag
		return fmt.Errorf("%w\nto choose the image, use --image %s:TAG", err, name)
	default:
		return fmt.Errorf("%w\nto choose the image, use --image %s=%s:TAG", err, name, liveName)
	}
}

// HasNewOverride reports whether a manifest with overrides has a workload with other images than its record.
func HasNewOverride(r builder.Result, rec *state.Record) bool {
	return len(r.ReplacedImages) > 0 && HasUnrecorded(r.Objects, rec)
}
