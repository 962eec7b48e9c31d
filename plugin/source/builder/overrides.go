package builder

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// addValuesFiles returns the values of a release with --values. fileKeys has the keys of
// each values file, by the name of its override.
func (b Builder) addValuesFiles(
	ctx context.Context, values map[string]any,
) (merged map[string]any, fileKeys map[string][]string, err error) {
	given := b.Overrides.Values
	fileKeys = map[string][]string{}
	for _, file := range given.Files {
		data, err := b.plainValues(ctx, Manifest{}, file.Text(), file.Path)
		if err != nil {
			return nil, nil, err
		}
		more, err := chart.ReadValues(data, file.Path)
		if err != nil {
			return nil, nil, err
		}
		fileKeys[override.Item{Flag: override.FlagValues, Key: file.Path}.String()] = override.ListKeys(more)
		values = chart.MergeValues(values, more)
	}
	return values, fileKeys, nil
}

// applySetFlags returns the values with --set and its variants. It doesn't change its argument.
func (b Builder) applySetFlags(values map[string]any) (map[string]any, error) {
	if len(b.Overrides.Values.Keys) == 0 {
		return values, nil
	}
	return b.Overrides.Values.Apply(values)
}

// isSetByFlag reports whether --set or one of its variants sets a key, or a key below it.
func (b Builder) isSetByFlag(path []string) bool {
	return slices.ContainsFunc(b.Overrides.Values.Keys, func(k override.Key) bool { return isBelow(k, path) })
}

func isBelow(k override.Key, path []string) bool {
	return len(k.Path) >= len(path) && slices.Equal(k.Path[:len(path)], path)
}

// matchValues records the overrides that a chart uses. Any chart uses a values file. It returns the
// used keys of --set and its variants.
func (b Builder) matchValues(unused []chart.UnusedKey) []override.Key {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	given := b.Overrides.Values
	given.Keys = nil
	for _, k := range b.Overrides.Values.Keys {
		i := slices.IndexFunc(unused, func(u chart.UnusedKey) bool { return isBelow(k, u.Path) })
		if i >= 0 {
			b.collected.unused[k.Item] = unused[i]
		} else {
			given.Keys = append(given.Keys, k)
		}
	}
	b.collected.matched = append(b.collected.matched, given.Items()...)
	b.collected.hasCharts = true
	return given.Keys
}

// overrideImages replaces the images of the objects and hooks.
func (b Builder) overrideImages(c *content) (err error) {
	if len(b.Overrides.Images) == 0 {
		return nil
	}
	for i, o := range c.Objects {
		for _, text := range b.Overrides.Images.FindRemains(o.Body) {
			c.Warnings = append(c.Warnings, object.Warning{Origin: o.Origin, Ref: new(o.Ref()), Text: text})
		}
		if err := b.overrideImagesOfObject(&c.Objects[i]); err != nil {
			return err
		}
	}
	for i := range c.releases {
		r := &c.releases[i]
		r.Hooks, err = b.overrideImagesOfHooks(r.Hooks)
		if err != nil {
			return err
		}
		r.UpgradeHooks, err = b.overrideImagesOfHooks(r.UpgradeHooks)
		if err != nil {
			return err
		}
		// The samples show whether a hook has changed since the last apply.
		r.HookSamples, err = b.overrideImagesOfHooks(r.HookSamples)
		if err != nil {
			return err
		}
		find := r.FindHookSamples
		if find != nil {
			r.FindHookSamples = func(ctx context.Context) ([]helm.Hook, error) {
				samples, err := find(ctx)
				if err != nil {
					return nil, err
				}
				return b.overrideImagesOfHooks(samples)
			}
		}
	}
	return nil
}

func (b Builder) overrideImagesOfHooks(hooks []helm.Hook) ([]helm.Hook, error) {
	hooks = slices.Clone(hooks)
	for i := range hooks {
		if err := b.overrideImagesOfObject(&hooks[i].Object); err != nil {
			return nil, err
		}
	}
	return hooks, nil
}

func (b Builder) overrideImagesOfObject(o *object.Object) error {
	body, matched, err := b.Overrides.Images.Apply(o.Body)
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	b.collected.matched = append(b.collected.matched, matched...)
	if len(matched) > 0 {
		for _, image := range override.ListImages(o.Body) {
			if slices.ContainsFunc(matched, func(i override.Item) bool { return i.Key == override.ParseImageName(image) }) {
				b.collected.replacedImages = append(b.collected.replacedImages, image)
			}
		}
	}
	o.Body = body
	return err
}

// ListImageNames returns the sorted names of the images in the objects and hooks.
func ListImageNames(results []Result) []string {
	names := sets.New[string]()
	for _, image := range ListImages(results) {
		names.Insert(override.ParseImageName(image))
	}
	return sets.List(names)
}

// ListImages returns the images in the objects and hooks, in any order.
func ListImages(results []Result) []string {
	var images []string
	for _, r := range results {
		objects := listTemplated(r.Objects, nil)
		for _, release := range r.Releases {
			objects = append(objects, listTemplated(nil, release.Hooks)...)
		}
		for _, o := range objects {
			images = slices.AppendSeq(images, maps.Values(override.ListImages(o.Body)))
		}
	}
	return images
}
