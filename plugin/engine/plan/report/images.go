package report

import "strings"

// Image is a reference to an image. Tag and Digest may be empty.
type Image struct{ Repository, Tag, Digest string }

func parseImage(text string) Image {
	name, digest, _ := strings.Cut(text, "@")
	colon := strings.LastIndex(name, ":")
	if colon <= strings.LastIndex(name, "/") { // it is the port of a registry
		return Image{Repository: name, Digest: digest}
	}
	return Image{Repository: name[:colon], Tag: name[colon+1:], Digest: digest}
}

// IsImage reports whether a change is about the field image.
func (c Change) IsImage() bool { return len(c.Path) > 0 && c.Path[len(c.Path)-1].Name == "image" }

// ReadTagMove returns both images if a change moves one from a tag to another tag of its repository.
func (c Change) ReadTagMove() (before, after Image, isMove bool) {
	if !c.IsImage() { // the text may be a whole file
		return before, after, false
	}
	oldText, newText, _ := c.Texts()
	before = parseImage(oldText)
	after = parseImage(newText)
	hasOtherTag := before.Tag != "" && after.Tag != "" && before.Tag != after.Tag
	return before, after, before.Repository == after.Repository && hasOtherTag
}
