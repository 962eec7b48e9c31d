package registry

import (
	"fmt"
	"strings"

	"github.com/opencontainers/go-digest"
	orasregistry "oras.land/oras-go/v2/registry"
)

// LayoutPrefix is the prefix of references to an OCI layout directory.
const LayoutPrefix = "oci:"

// urlPrefix is the prefix of references in Helm's notation. ParseReference removes it.
const urlPrefix = "oci://"

// Reference identifies an artifact, or a repository.
type Reference struct {
	// Host is the registry, with its port if it has one: "ghcr.io", "localhost:5000".
	// It is empty for a layout.
	Host string
	// Repository is the path in the registry: "org/app". It is empty for a layout.
	Repository string
	// Layout is the path of an OCI layout directory. It replaces Host and Repository.
	Layout string
	// Tag and Digest select the artifact. If both are set, the digest is used. If both
	// are empty, the reference identifies the repository. A pull then uses the tag
	// "latest", or the only artifact of a layout.
	Tag    string
	Digest string
}

// ParseReference parses HOST/REPOSITORY[:TAG][@DIGEST], with or without the prefix
// "oci://", or oci:DIR[:TAG][@DIGEST]. A colon that is followed by a slash belongs to
// DIR. The host is required: a default host could send requests to a server that the
// user didn't choose.
func ParseReference(text string) (Reference, error) {
	if rest, ok := strings.CutPrefix(text, urlPrefix); ok {
		return parseRemote(rest)
	}
	if rest, ok := strings.CutPrefix(text, LayoutPrefix); ok {
		return parseLayout(rest)
	}
	if scheme, _, ok := strings.Cut(text, "://"); ok {
		return Reference{}, fmt.Errorf("reference: wanted HOST/REPOSITORY[:TAG][@DIGEST], found the scheme %q", scheme)
	}
	return parseRemote(text)
}

func parseLayout(text string) (Reference, error) {
	rest, sum, err := cutDigest(text)
	if err != nil {
		return Reference{}, err
	}
	r := Reference{Layout: rest, Digest: sum}
	i := strings.LastIndexByte(rest, ':')
	if i > 0 && !strings.ContainsAny(rest[i:], `/\`) {
		r.Layout = rest[:i]
		r.Tag = rest[i+1:]
		if r.Tag == "" {
			return Reference{}, fmt.Errorf("reference %q: the tag after the colon is empty", text)
		}
	}
	if r.Layout == "" {
		return Reference{}, fmt.Errorf("reference %q: wanted the directory of a layout after %s", text, LayoutPrefix)
	}
	return r, nil
}

func parseRemote(text string) (Reference, error) {
	rest, sum, err := cutDigest(text)
	if err != nil {
		return Reference{}, err
	}
	host, path, ok := strings.Cut(rest, "/")
	if !ok || !looksLikeHost(host) {
		return Reference{}, fmt.Errorf("reference %q: wanted HOST/REPOSITORY[:TAG][@DIGEST]; "+
			"%q isn't a host (a host has a dot or a port, or is localhost)", text, host)
	}
	r := Reference{Host: host, Repository: path, Digest: sum}
	i := strings.IndexByte(path, ':')
	if i >= 0 {
		r.Repository = path[:i]
		r.Tag = path[i+1:]
		if r.Tag == "" {
			return Reference{}, fmt.Errorf("reference %q: the tag after the colon is empty", text)
		}
	}
	if err := r.toORAS().Validate(); err != nil {
		return Reference{}, fmt.Errorf("reference %q: %w", text, err)
	}
	return r, nil
}

// cutDigest splits the text at the @ before the digest.
func cutDigest(text string) (rest, sum string, err error) {
	rest, sum, ok := strings.Cut(text, "@")
	if !ok {
		return text, "", nil
	}
	if err := digest.Digest(sum).Validate(); err != nil {
		// The error doesn't quote the text, because users may write USER:PASSWORD@HOST
		// by mistake.
		return "", "", fmt.Errorf("reference: wanted a digest such as sha256:… after the @: %w", err)
	}
	return rest, sum, nil
}

// looksLikeHost reports whether the first part of a name is a host. It uses the same
// rule as container tools, but not for the start of a relative path.
func looksLikeHost(s string) bool {
	return (strings.ContainsAny(s, ".:") && s != "." && s != "..") || s == "localhost"
}

// toORAS converts the reference to the library's type, without the digest.
func (r Reference) toORAS() orasregistry.Reference {
	return orasregistry.Reference{Registry: r.Host, Repository: r.Repository, Reference: r.Tag}
}

// IsLayout reports whether the reference identifies a layout directory.
func (r Reference) IsLayout() bool { return r.Layout != "" }

// IsRepository reports whether the reference has neither a tag nor a digest.
func (r Reference) IsRepository() bool { return r.Tag == "" && r.Digest == "" }

// Name returns the reference without tag and digest: "ghcr.io/org/app", "oci:./dir".
func (r Reference) Name() string {
	if r.IsLayout() {
		return LayoutPrefix + r.Layout
	}
	return r.Host + "/" + r.Repository
}

// String returns the reference in the form that ParseReference reads.
func (r Reference) String() string {
	text := r.Name()
	if r.Tag != "" {
		text += ":" + r.Tag
	}
	if r.Digest != "" {
		text += "@" + r.Digest
	}
	return text
}

// WithTag returns the reference with another tag and without a digest.
func (r Reference) WithTag(tag string) Reference {
	r.Tag = tag
	r.Digest = ""
	return r
}

// WithDigest returns the reference with another digest and without a tag.
func (r Reference) WithDigest(sum string) Reference {
	r.Tag = ""
	r.Digest = sum
	return r
}

// Below returns a repository below this one, without tag and digest, such as
// Below("version"). A layout has no repositories, so Below returns the layout itself.
func (r Reference) Below(path string) Reference {
	r.Tag = ""
	r.Digest = ""
	if !r.IsLayout() {
		r.Repository += "/" + path
	}
	return r
}

// defaultTag is the tag for references without tag and digest.
const defaultTag = "latest"

// selector returns the digest, the tag or the default tag.
func (r Reference) selector() string {
	switch {
	case r.Digest != "":
		return r.Digest
	case r.Tag != "":
		return r.Tag
	}
	return defaultTag
}
