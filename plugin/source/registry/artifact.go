package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/opencontainers/go-digest"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/content"
)

// Descriptor identifies content.
type Descriptor struct {
	MediaType string
	// Digest has the form ALGORITHM:HEX. Size is in bytes.
	Digest string
	Size   int64
}

// Artifact is a manifest with its content, fetched and verified. The caller closes it
// after reading the layers.
type Artifact struct {
	// Reference is the reference that the caller passed.
	Reference Reference
	// Descriptor describes the manifest. Its digest identifies the exact content.
	Descriptor Descriptor
	// Type is the artifact type of the manifest. Without one, it is the media type of
	// the config.
	Type string
	// Annotations are the annotations of the manifest.
	Annotations map[string]string
	// Labels are the labels in the config of an image.
	Labels map[string]string
	// Config is the config blob. Layers are the other blobs, in the order of the
	// manifest.
	Config Layer
	Layers []Layer

	close func() error
}

// Close releases the content of the artifact. Its layers can't be opened afterwards.
func (a *Artifact) Close() error {
	if a == nil || a.close == nil {
		return nil
	}
	return a.close()
}

// FindLayer returns the only layer with one of the media types. Unless exactly one layer matches,
// the error lists the media types of all layers.
func (a *Artifact) FindLayer(mediaTypes ...string) (Layer, error) {
	var found []Layer
	var all []string
	for _, l := range a.Layers {
		all = append(all, strconv.Quote(l.MediaType)) // quoted, because the text is untrusted
		for _, m := range mediaTypes {
			if l.MediaType == m {
				found = append(found, l)
			}
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	return Layer{}, fmt.Errorf("%s: wanted one layer of type %s, found %d (layer types: %s)",
		a.Reference, strings.Join(mediaTypes, " or "), len(found), listOrNothing(all))
}

func listOrNothing(words []string) string {
	if len(words) == 0 {
		return "nothing"
	}
	return strings.Join(words, ", ")
}

// Layer is one blob of an artifact.
type Layer struct {
	Descriptor
	Annotations map[string]string

	from content.Fetcher
}

// Title returns the file name of the layer. It is empty for a layer that isn't a single
// file.
func (l Layer) Title() string { return l.Annotations[ocispec.AnnotationTitle] }

func (l Layer) toDescriptor() ocispec.Descriptor {
	return ocispec.Descriptor{MediaType: l.MediaType, Digest: digest.Digest(l.Digest), Size: l.Size}
}

// Open reads the content as transferred, which is usually compressed. If the digest is
// wrong, the last Read returns ErrCorrupt instead of io.EOF. Callers must not trust the
// content before the end.
func (l Layer) Open(ctx context.Context) (io.ReadCloser, error) {
	in, err := l.from.Fetch(ctx, l.toDescriptor())
	if err != nil {
		return nil, fmt.Errorf("open layer %s: %w", l.Digest, err)
	}
	return newVerified(in, l.toDescriptor()), nil
}

// ReadAll returns the whole content, verified. The content is held in memory, so
// callers check Size first.
func (l Layer) ReadAll(ctx context.Context) ([]byte, error) {
	in, err := l.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	data, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("read layer %s: %w", l.Digest, err)
	}
	return data, nil
}

// verified checks size and digest at the end of the content.
type verified struct {
	in     io.ReadCloser
	reader *content.VerifyReader
	want   ocispec.Descriptor
}

func newVerified(in io.ReadCloser, want ocispec.Descriptor) *verified {
	return &verified{in: in, reader: content.NewVerifyReader(in, want), want: want}
}

// Read implements io.Reader.
func (v *verified) Read(p []byte) (int, error) {
	n, err := v.reader.Read(p)
	switch {
	case err == nil:
		return n, nil
	case errors.Is(err, io.EOF):
		if verifyErr := v.reader.Verify(); verifyErr != nil {
			return n, corruptError(v.want, verifyErr)
		}
		return n, io.EOF
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, corruptError(v.want, err)
	}
	return n, err
}

// Close implements io.Closer.
func (v *verified) Close() error { return v.in.Close() }

// corruptError returns the error for content that doesn't match its descriptor.
func corruptError(want ocispec.Descriptor, err error) error {
	return fmt.Errorf("%w: wanted %d bytes with digest %s: %w", ErrCorrupt, want.Size, want.Digest, err)
}

// isMismatch reports whether an error of the library means that content doesn't match
// its descriptor. The library has no error value for wrong headers, so isMismatch
// compares the text.
func isMismatch(err error) bool {
	return errors.Is(err, content.ErrMismatchedDigest) || errors.Is(err, content.ErrTrailingData) ||
		errors.Is(err, content.ErrInvalidDescriptorSize) ||
		(err != nil && (strings.Contains(err.Error(), "mismatch Content-Length") || strings.Contains(err.Error(), "digest mismatch")))
}

func fromOCI(d ocispec.Descriptor) Descriptor {
	return Descriptor{MediaType: d.MediaType, Digest: d.Digest.String(), Size: d.Size}
}
