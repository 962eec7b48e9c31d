package registry

import (
	"path/filepath"
	"testing"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestHelmFilesOfEachSystem(t *testing.T) {
	getenv := func(name string) string { return map[string]string{"APPDATA": "/data"}[name] }
	for system, want := range map[string]string{"linux": "/me/.config/helm/f", "darwin": "/me/Library/Preferences/helm/f", "windows": "/data/helm/f"} {
		assert.Equal(t, want, filepath.ToSlash(helmFile(getenv, "/me", system, "f")))
	}
}

func TestDefaultVariantMatchesItsArchitecture(t *testing.T) {
	got, err := choosePlatform(ocispec.Index{Manifests: []ocispec.Descriptor{
		{Platform: &ocispec.Platform{OS: "linux", Architecture: "amd64"}},
		{Platform: &ocispec.Platform{OS: "linux", Architecture: "arm64", Variant: "v8"}},
	}}, "linux/arm64")
	require.NoError(t, err)
	assert.Equal(t, "v8", got.Platform.Variant)
}
