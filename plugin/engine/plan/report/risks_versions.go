package report

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

var (
	// versionPattern matches a text that ends with a semantic version: its prefix, its numbers and its suffix.
	versionPattern = regexp.MustCompile(`^(\S*?[-:/=@_]|)v?(\d{1,9}\.\d{1,9}\.\d{1,9})([-+@][\w.:@+-]*|)$`)
	// tagVersionPattern is versionPattern for the tag of an image, which may lack the minor and the patch number.
	tagVersionPattern = regexp.MustCompile(`^()v?(\d{1,4}(?:\.\d{1,9}){0,2})([-+].*|)$`)
	preReleasePattern = regexp.MustCompile(`^-(alpha|beta|rc)`)
	// datePattern matches the numbers of a tag that starts with a year, such as 2027.1.0 or 27.01.
	datePattern = regexp.MustCompile(`^(\d{4}|\d\d\.0\d)`)
)

// LowersVersion reports whether a change replaces a semantic version with a lower one, also in the tag of an image.
func (c Change) LowersVersion() bool {
	if before, after, isMove := c.ReadTagMove(); isMove {
		return isLowerVersion(tagVersionPattern, before.Tag, after.Tag)
	}
	before, after, isText := c.Texts()
	return isText && isLowerVersion(versionPattern, before, after)
}

// isLowerVersion only compares the numbers that both versions have. A suffix such as -alpine is no pre-release.
func isLowerVersion(pattern *regexp.Regexp, before, after string) bool {
	old := pattern.FindStringSubmatch(before)
	if old == nil {
		return false
	}
	next := pattern.FindStringSubmatch(after)
	if next == nil || old[1] != next[1] {
		return false
	}
	oldNumbers := parseNumbers(old[2])
	newNumbers := parseNumbers(next[2])
	shared := min(len(oldNumbers), len(newNumbers))
	order := slices.Compare(newNumbers[:shared], oldNumbers[:shared])
	if order == 0 && preReleasePattern.MatchString(next[3]) {
		return kinds.IsHigherVersion(old[2]+old[3], next[2]+next[3])
	}
	return order < 0
}

func parseNumbers(version string) []int {
	var numbers []int
	for part := range strings.SplitSeq(version, ".") {
		if n, err := strconv.Atoi(part); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

func (c Change) raisesMajorVersion() bool {
	before, after, _ := c.Texts()
	return c.IsImage() && RaisesMajorVersion(before, after)
}

// RaisesMajorVersion compares two images of one repository, with tags of the form X.Y or X.Y.Z. A lone number may count builds.
func RaisesMajorVersion(oldImage, newImage string) bool {
	before := parseImage(oldImage)
	after := parseImage(newImage)
	old := tagVersionPattern.FindStringSubmatch(before.Tag)
	next := tagVersionPattern.FindStringSubmatch(after.Tag)
	if before.Repository != after.Repository || old == nil || next == nil {
		return false
	}
	if datePattern.MatchString(old[2]) || datePattern.MatchString(next[2]) {
		return false
	}
	oldNumbers := parseNumbers(old[2])
	newNumbers := parseNumbers(next[2])
	return len(oldNumbers) > 1 && len(newNumbers) > 1 && oldNumbers[0] < newNumbers[0]
}

// describeVersions names the image or the field. The row of the change has the versions.
func (c Change) describeVersions() string {
	if image, _, isMove := c.ReadTagMove(); isMove {
		return path.Base(image.Repository)
	}
	return c.nameField()
}
