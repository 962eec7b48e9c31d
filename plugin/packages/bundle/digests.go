package bundle

import (
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/document"
)

var (
	imageName   = regexp.MustCompile(`^[a-z][a-zA-Z0-9]*$`)
	imageDigest = regexp.MustCompile(`^sha256:[a-f0-9]{64}$`)
)

// ParseDigests parses images_digests.json, a JSON object that maps names to digests.
func ParseDigests(data []byte, file string) (map[string]string, []Finding) {
	r, value, findings := openDocument(data, file, document.OneJSON)
	if r == nil {
		return nil, findings
	}
	mapping, ok := value.(map[string]any)
	if !ok {
		r.Found("", "wanted a mapping, found %s", document.KindOf(value))
		return nil, r.findings()
	}
	digests := make(map[string]string, len(mapping))
	for _, name := range sortedKeys(mapping) {
		digest := r.Text(mapping[name], name)
		if _, isText := mapping[name].(string); isText && !imageDigest.MatchString(digest) {
			r.Found(name, "wanted sha256: followed by 64 lowercase hex digits, found %q", digest)
		}
		if !imageName.MatchString(name) {
			r.warn(name, "isn't a camelCase name, so templates can't use .Images.NAME")
		}
		digests[name] = digest
	}
	return digests, r.findings()
}
