package registry

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/opencontainers/go-digest"
	specs "github.com/opencontainers/image-spec/specs-go"
	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
)

// Blob is content to push.
type Blob struct {
	MediaType   string
	Data        []byte
	Annotations map[string]string
}

// Image is an artifact to push. Equal images have equal digests.
type Image struct {
	// Type is the artifact type. It is empty for a container image, which is described
	// by its config.
	Type string
	// Config with an empty media type means the empty config of artifacts.
	Config      Blob
	Layers      []Blob
	Annotations map[string]string
}

// Digest returns the digest of the image's manifest.
func (i Image) Digest() (string, error) {
	p, err := i.pack()
	if err != nil {
		return "", err
	}
	return p.manifest.descriptor.Digest.String(), nil
}

// piece is content with its descriptor.
type piece struct {
	descriptor ocispec.Descriptor
	data       []byte
}

func (p piece) reader() io.Reader { return bytes.NewReader(p.data) }

// packed is an image as it is stored: its manifest and its blobs.
type packed struct {
	manifest piece
	blobs    []piece
}

func (i Image) pack() (packed, error) {
	config := i.Config
	if config.MediaType == "" {
		config = Blob{MediaType: ocispec.MediaTypeEmptyJSON, Data: ocispec.DescriptorEmptyJSON.Data}
	}
	manifest := ocispec.Manifest{
		Versioned:    specs.Versioned{SchemaVersion: 2},
		MediaType:    ocispec.MediaTypeImageManifest,
		ArtifactType: i.Type,
		Config:       describe(config),
		Layers:       []ocispec.Descriptor{},
		Annotations:  i.Annotations,
	}
	p := packed{blobs: []piece{{describe(config), config.Data}}}
	for _, l := range i.Layers {
		manifest.Layers = append(manifest.Layers, describe(l))
		p.blobs = append(p.blobs, piece{bareDescriptor(describe(l)), l.Data})
	}
	data, err := json.Marshal(manifest)
	if err != nil {
		return packed{}, err
	}
	p.manifest = piece{describe(Blob{MediaType: manifest.MediaType, Data: data}), data}
	return p, nil
}

func describe(b Blob) ocispec.Descriptor {
	return ocispec.Descriptor{
		MediaType:   b.MediaType,
		Digest:      digest.FromBytes(b.Data),
		Size:        int64(len(b.Data)),
		Annotations: b.Annotations,
	}
}
