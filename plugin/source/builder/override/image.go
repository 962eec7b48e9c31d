package override

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/api/filters/imagetag"
	"sigs.k8s.io/kustomize/api/pkg/util"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Images are the arguments of --image.
type Images []image

type image struct {
	Item
	change types.Image
}

var (
	// newImage matches [NAME][:TAG][@DIGEST]. An unset variable in a pipeline leaves a part empty.
	newImage = regexp.MustCompile(`^(\*|(\w[\w.-]*(:\d+)?/)?(\w[\w.-]*/)*\w[\w.-]*)?(:\w[\w.-]*)?(@[a-z0-9]+:[0-9a-fA-F]{32,})?$`)
	// bareTag matches a version, a commit or a digest that was given in the place of an image.
	bareTag = regexp.MustCompile(`^(v?\d[\w.-]*|[0-9a-f]{7,}|latest|sha\d+:\w+)$`)
)

// ParseImages parses the arguments of --image.
func ParseImages(arguments []string) (Images, error) {
	var all Images
	for _, argument := range arguments {
		parsed, err := parseImage(argument)
		if err == nil && slices.ContainsFunc(all, func(i image) bool { return i.Key == parsed.Key }) {
			err = fmt.Errorf("the image %s is given twice", parsed.Key)
		}
		if err != nil {
			return nil, fmt.Errorf("--%s %s: %w", FlagImage, argument, err)
		}
		all = append(all, parsed)
	}
	return all, nil
}

// parseImage reads NAME=NEW, or NAME:TAG for a new tag.
func parseImage(argument string) (image, error) {
	name, replacement, hasName := strings.Cut(argument, "=")
	bareName, _, _ := util.SplitImageName(name)
	if !hasName {
		name = bareName
		replacement = argument
	}
	newName, tag, digest := util.SplitImageName(replacement)
	hasBothParts := name != "" && replacement != "" && replacement != "*" && (hasName || name != argument)
	switch {
	case !hasBothParts || !newImage.MatchString(replacement):
		return image{}, errors.New("wanted NAME=IMAGE:TAG, NAME=IMAGE@DIGEST or NAME:TAG")
	case name != bareName:
		return image{}, fmt.Errorf("wanted the name without a tag or digest: %s=%s", bareName, replacement)
	case bareTag.MatchString(replacement):
		return image{}, fmt.Errorf("%s looks like a tag or digest, not like an image: use %s:TAG or %[2]s@DIGEST",
			replacement, name)
	}
	return image{
		Item: Item{Flag: FlagImage, Key: name, Value: replacement},
		change: types.Image{
			Name:    regexp.QuoteMeta(name),
			NewName: strings.TrimPrefix(newName, "*"),
			NewTag:  tag,
			Digest:  digest,
		},
	}, nil
}

// Items lists the images.
func (images Images) Items() []Item {
	var all []Item
	for _, i := range images {
		all = append(all, i.Item)
	}
	return all
}

// Apply returns an object with the new images, and the items that match it. Each image changes at
// most once, so two items can swap their images.
func (images Images) Apply(body map[string]any) (changed map[string]any, matched []Item, err error) {
	if len(images) == 0 || len(findImageFields(body)) == 0 {
		return body, nil, nil
	}
	changed = object.Copy(body)
	for _, field := range findImageFields(changed) {
		for _, i := range images {
			replaced, isMatch, err := i.replace(field.image())
			if err != nil {
				return nil, nil, fmt.Errorf("%s: %s: %w", i, object.RefOf(body), err)
			}
			if isMatch {
				field.parent[field.key] = replaced
				matched = append(matched, i.Item)
				break
			}
		}
	}
	return changed, matched, nil
}

// replace runs kustomize's transformer on one image. On a whole object it would respell numbers.
func (i image) replace(old string) (replaced string, isMatch bool, err error) {
	name, _, _ := util.SplitImageName(old)
	if name == i.Key && name != old && !newImage.MatchString(old) { // kustomize skips a placeholder such as ${TAG}
		replaced, isMatch, err = i.replace(name)
		if i.change.NewTag+i.change.Digest == "" {
			replaced += old[len(name):]
		}
		return replaced, isMatch, err
	}
	filter := imagetag.Filter{ImageTag: i.change, FsSlice: types.FsSlice{{Path: "image"}}}
	filter.WithMutationTracker(func(_, value, _ string, _ *yaml.RNode) {
		replaced = value
		isMatch = true
	})
	_, err = filter.Filter([]*yaml.RNode{yaml.NewMapRNode(&map[string]string{"image": old})})
	return replaced, isMatch, err
}

var imageWord = regexp.MustCompile(`[^\s"'=,;]+[:@][^\s"',;]+`)

// FindRemains returns a warning for each field that Apply doesn't change, and that has an old image. A name
// without a slash only counts below a key with "image", since it may be a host with a port.
func (images Images) FindRemains(body map[string]any) (warnings []string) {
	if body["kind"] == "CustomResourceDefinition" {
		return nil
	}
	body = object.Copy(body)
	for _, field := range findImageFields(body) {
		delete(field.parent, field.key)
	}
	for _, path := range mask.FindTexts(body) {
		for _, word := range imageWord.FindAllString(fmt.Sprint(path.In(body)), -1) {
			for _, i := range images {
				if !strings.HasPrefix(word, i.Key) {
					continue
				}
				mayBeImage := strings.Contains(i.Key, "/") ||
					strings.Contains(strings.ToLower(path.Describe(body)), "image")
				if !mayBeImage {
					continue
				}
				replaced, isMatch, err := i.replace(word)
				if err == nil && isMatch && replaced != word {
					warnings = append(warnings, fmt.Sprintf("%s keeps the old image, because %s only changes containers and volumes",
						path.Describe(body), i))
				}
			}
		}
	}
	return slices.Compact(warnings)
}

// ListImages returns the images that Apply can replace in an object. A key names the same container in other
// versions of the object.
func ListImages(body map[string]any) map[string]string {
	images := map[string]string{}
	for _, field := range findImageFields(body) {
		images[field.path] = field.image()
	}
	return images
}

// ParseImageName returns an image without its tag and digest.
func ParseImageName(image string) string {
	name, _, _ := util.SplitImageName(image)
	return name
}

// HasProduced reports whether an image can be the result of an item of --image.
func (i Item) HasProduced(image string) bool {
	name := ParseImageName(i.Value)
	version := i.Value[len(name):]
	name = cmp.Or(strings.TrimPrefix(name, "*"), i.Key)
	return image == name+version || (version == "" && ParseImageName(image) == name)
}

// FormatImage returns the shortest argument of --image for the item.
func (i Item) FormatImage() string {
	if ParseImageName(i.Value) == i.Key {
		return i.Value
	}
	return i.Key + "=" + i.Value
}

// imageField is a key of a map whose value is an image.
type imageField struct {
	parent map[string]any
	key    string
	// path has the names of list items, or their positions if they have none.
	path string
}

func (f imageField) image() string {
	text, _ := f.parent[f.key].(string)
	return text
}

// findImageFields returns the images of containers and volumes at any depth, also in custom kinds.
func findImageFields(body map[string]any) []imageField {
	if body["kind"] == "CustomResourceDefinition" {
		return nil
	}
	return slices.DeleteFunc(appendImageFields(nil, nil, "", body), func(f imageField) bool { return f.image() == "" })
}

// appendImageFields searches a value. key is the nearest key above it.
func appendImageFields(all []imageField, path []string, key string, value any) []imageField {
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			content, _ := item.(map[string]any)
			name, _ := content["name"].(string)
			all = appendImageFields(all, append(path, cmp.Or(name, strconv.Itoa(i))), key, item)
		}
	case map[string]any:
		volume, isMap := value["image"].(map[string]any)
		if isMap && key == "volumes" {
			all = append(all, imageField{volume, "reference", strings.Join(path, "/")})
		} else if key == "containers" || key == "initContainers" {
			all = append(all, imageField{value, "image", strings.Join(path, "/")})
		}
		for name, child := range value {
			all = appendImageFields(all, append(path, name), name, child)
		}
	}
	return all
}
