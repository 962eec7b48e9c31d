package build

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// decrypted collects the secret values of one build, and its values files without content.
type decrypted struct {
	mu      sync.Mutex
	secrets *mask.Secrets
	empty   []string
}

// plain returns the text of an input file. It decrypts a file of SOPS.
func (b Builder) plain(ctx context.Context, m Manifest, data []byte, name string) ([]byte, error) {
	if data = yamlio.Text(data); m.Within != "" && secretsource.SOPSFormat(data, name) != "" {
		return nil, fmt.Errorf("%s is encrypted with SOPS: files of an artifact aren't decrypted with your keys", name)
	}
	data, values, err := secretsource.Decrypt(ctx, b.run, data, name)
	b.hide(values)
	return data, err
}

// hide adds values that are masked in all objects and errors of the build.
func (b Builder) hide(values []string) {
	b.decrypted.mu.Lock()
	defer b.decrypted.mu.Unlock()
	b.decrypted.secrets = b.decrypted.secrets.With(mask.NewSecrets(values...))
}

// reader returns the function that reads the values files of a manifest.
func (b Builder) reader(ctx context.Context, m Manifest) func(file string) ([]byte, error) {
	return func(file string) ([]byte, error) {
		data, err := readWithin(m.Within, file)
		if err != nil {
			return nil, err
		}
		if len(bytes.TrimSpace(data)) == 0 {
			b.decrypted.mu.Lock()
			b.decrypted.empty = append(b.decrypted.empty, file)
			b.decrypted.mu.Unlock()
		}
		return b.plain(ctx, m, data, file)
	}
}

// secrets returns the decrypted values, and the sensitive values from Terraform.
func (b Builder) secrets() *mask.Secrets {
	b.decrypted.mu.Lock()
	defer b.decrypted.mu.Unlock()
	return b.decrypted.secrets.With(b.States.Secrets())
}

// withoutSecrets masks these values in an error.
func (b Builder) withoutSecrets(err error) error {
	return mask.Masker{Secrets: b.secrets()}.ScrubError(err)
}

func (b Builder) run(ctx context.Context, name string, args ...string) ([]byte, error) {
	if b.Run == nil {
		return nil, errors.New("programs can't be started here")
	}
	return b.Run(ctx, name, args...)
}
