package bundle

import (
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

var (
	imageName   = regexp.MustCompile(`^[a-z][a-zA-Z0-9]*$`)
	imageDigest = regexp.MustCompile(`^sha256:[a-f0-9]{64}$`)
)

// ParseDigests parses images_digests.json, a JSON object that maps names to digests.
func ParseDigests(data []byte, file string) (map[string]string, []yamlio.Finding) {
	r, value := openDocument(data, file, yamlio.JSON)
	if value == nil {
		return nil, r.findings()
	}
	digests := map[string]string{}
	r.Entries(value, "", func(key, value *yamlio.Node, name string) {
		digests[name] = r.Text(value, name)
		if yamlio.IsText(value) && !imageDigest.MatchString(digests[name]) {
			r.Found(value, name, "wanted sha256: followed by 64 lowercase hex digits, found %q", digests[name])
		}
		if !imageName.MatchString(name) {
			r.Warn(key, name, "isn't a camelCase name, so templates can't use .Images.NAME")
		}
	})
	return digests, r.findings()
}
