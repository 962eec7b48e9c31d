package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/content"
	"oras.land/oras-go/v2/content/oci"
)

// maxIndex is the size limit for the index of a layout, in bytes.
const maxIndex = 4 << 20

// layout is an OCI layout directory. Its files are read through an os.Root, so no link
// can lead out of it.
type layout struct {
	content.Fetcher
	root  *os.Root
	index ocispec.Index
}

// IsLayout reports whether a directory is an OCI layout.
func IsLayout(dir string) bool {
	info, err := os.Stat(dir + string(os.PathSeparator) + ocispec.ImageLayoutFile)
	return err == nil && info.Mode().IsRegular()
}

func openLayout(dir string) (*layout, error) {
	root, err := os.OpenRoot(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: there is no directory %s", ErrNotFound, dir)
	}
	if err != nil {
		return nil, fmt.Errorf("open layout: %w", err)
	}
	l := &layout{root: root, Fetcher: oci.NewStorageFromFS(root.FS())}
	if err := l.read(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s isn't an OCI layout: %w", dir, err), root.Close())
	}
	return l, nil
}

func (l *layout) read() error {
	var version ocispec.ImageLayout
	if err := l.readJSON(ocispec.ImageLayoutFile, &version); err != nil {
		return err
	}
	if version.Version != ocispec.ImageLayoutVersion {
		return fmt.Errorf("%s: wanted version %s, found %q",
			ocispec.ImageLayoutFile, ocispec.ImageLayoutVersion, version.Version)
	}
	return l.readJSON(ocispec.ImageIndexFile, &l.index)
}

func (l *layout) readJSON(name string, into any) error {
	in, err := l.root.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()
	data, err := io.ReadAll(io.LimitReader(in, maxIndex+1))
	switch {
	case err != nil:
		return err
	case len(data) > maxIndex:
		return fmt.Errorf("%s: %w: over %d bytes", name, ErrTooLarge, maxIndex)
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// Close closes the directory.
func (l *layout) Close() error { return l.root.Close() }

func (l *layout) tags() []string {
	var tags []string
	for _, m := range l.index.Manifests {
		tag := m.Annotations[ocispec.AnnotationRefName]
		if tag != "" {
			tags = append(tags, tag)
		}
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}

// find returns the manifest for a reference.
func (l *layout) find(ref Reference) (ocispec.Descriptor, error) {
	var found []ocispec.Descriptor
	for _, m := range l.index.Manifests {
		if !matches(m, ref) || slices.ContainsFunc(found, func(f ocispec.Descriptor) bool { return f.Digest == m.Digest }) {
			continue
		}
		found = append(found, m)
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) == 0:
		return ocispec.Descriptor{}, fmt.Errorf("%w; the layout has the tags %s", ErrNotFound, listOrNothing(l.tags()))
	}
	return ocispec.Descriptor{}, fmt.Errorf("the layout has %d matching artifacts; use one of the tags: %s",
		len(found), strings.Join(l.tags(), ", "))
}

func matches(m ocispec.Descriptor, ref Reference) bool {
	switch {
	case ref.Digest != "":
		return m.Digest.String() == ref.Digest
	case ref.Tag != "":
		return m.Annotations[ocispec.AnnotationRefName] == ref.Tag
	}
	return true
}

// bareDescriptor reduces a descriptor to the fields that identify content.
func bareDescriptor(d ocispec.Descriptor) ocispec.Descriptor {
	return ocispec.Descriptor{MediaType: d.MediaType, Digest: d.Digest, Size: d.Size}
}

// pushTo writes an image into a layout directory. It creates the directory if
// necessary, and moves an existing tag.
func pushTo(ctx context.Context, dir string, p packed, tag string) error {
	if err := makeLayout(dir); err != nil {
		return fmt.Errorf("create layout: %w", err)
	}
	store, err := oci.NewWithContext(ctx, dir)
	if err != nil {
		return fmt.Errorf("open layout %s: %w", dir, err)
	}
	for _, b := range append(p.blobs, p.manifest) {
		there, err := store.Exists(ctx, b.descriptor)
		if err != nil {
			return err
		}
		if there {
			continue
		}
		if err := store.Push(ctx, b.descriptor, b.reader()); err != nil {
			return fmt.Errorf("write %s: %w", b.descriptor.Digest, err)
		}
	}
	return store.Tag(ctx, p.manifest.descriptor, tag)
}

// makeLayout creates the directory of a layout. It refuses a directory that contains
// other files.
func makeLayout(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err == nil && len(entries) > 0 && !IsLayout(dir) {
		err = fmt.Errorf("%s isn't empty and isn't an OCI layout", dir)
	}
	return err
}
