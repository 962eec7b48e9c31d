package builder

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
)

// collected has the facts that the steps of one build report besides their objects.
type collected struct {
	mu      sync.Mutex
	secrets *mask.Secrets
	// chartSecrets are the arguments for mask.NewChartSecrets.
	chartSecrets []string
	// empty has the values files without content.
	empty       []string
	secretFiles []SecretFile
	// matched has the overrides that the manifest uses.
	matched        []override.Item
	replacedImages []string
	// unused has the reasons why charts don't use keys of --set.
	unused    map[override.Item]chart.UnusedKey
	hasCharts bool
}

// SecretFile is an encrypted file, or a file that describes generated Secrets.
type SecretFile struct {
	// Path is absolute, if the file is on the disk. Digest is a hash of its content.
	Path, Digest string
	// IsRead is false if placeholders stand for its secret values, see Builder.AllowsUnread.
	IsRead bool
}

// decrypt decrypts the decoded text of a file of SOPS. It returns any other text unchanged.
func (b Builder) decrypt(ctx context.Context, m Manifest, data []byte, name string) ([]byte, error) {
	if m.Within != "" && secretsource.SOPSFormat(data, name) != "" {
		return nil, fmt.Errorf("%s is encrypted with SOPS: files of an artifact aren't decrypted with your keys", name)
	}
	text, values, err := secretsource.Decrypt(ctx, b.run, data, name)
	if b.AllowsUnread && ctx.Err() == nil && secretsource.SOPSFormat(data, name) != "" {
		b.addSecretFile(name, data, err == nil)
		if err != nil {
			text, values = secretsource.WithPlaceholders(data, name)
			err = nil
		}
	}
	b.hide(values)
	return text, err
}

func (b Builder) addSecretFile(path string, data []byte, isRead bool) {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	b.collected.secretFiles = append(b.collected.secretFiles, SecretFile{canonicalPath(b.Files, path), fmt.Sprintf("%x", sha256.Sum256(data)), isRead})
}

// hasUnreadFiles reports whether the build has used placeholders so far.
func (b Builder) hasUnreadFiles() bool {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	return slices.ContainsFunc(b.collected.secretFiles, func(f SecretFile) bool { return !f.IsRead })
}

// hide adds values that are masked in all objects and errors of the build.
func (b Builder) hide(values []string) {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	b.collected.secrets = b.collected.secrets.With(mask.NewSecrets(values...))
}

// reader returns the function that reads the values files of a manifest.
func (b Builder) reader(ctx context.Context, m Manifest) func(file string) ([]byte, error) {
	return func(file string) ([]byte, error) {
		data, err := b.readWithin(m.Within, file)
		if err != nil {
			return nil, err
		}
		return b.plainValues(ctx, m, data, file)
	}
}

// plainValues is decrypt for a values file.
func (b Builder) plainValues(ctx context.Context, m Manifest, data []byte, file string) ([]byte, error) {
	if len(bytes.TrimSpace(data)) == 0 {
		b.collected.mu.Lock()
		b.collected.empty = append(b.collected.empty, file)
		b.collected.mu.Unlock()
	}
	return b.decrypt(ctx, m, data, file)
}

// secrets returns the decrypted values, and the sensitive values from Terraform.
func (b Builder) secrets() *mask.Secrets {
	b.collected.mu.Lock()
	defer b.collected.mu.Unlock()
	return b.collected.secrets.With(b.States.Secrets())
}

// withoutSecrets masks these values in an error, and the flags with secret names.
func (b Builder) withoutSecrets(err error) error {
	flags := slices.Concat(mask.FindNamed(b.Overrides.Values.Merged()), mask.FindNamed(b.Overrides.Vars.ToValues()))
	return b.secrets().With(mask.NewSecrets(flags...)).ScrubError(err)
}

func (b Builder) run(ctx context.Context, name string, args ...string) ([]byte, error) {
	if b.Run == nil {
		return nil, errors.New("programs can't be started here")
	}
	return b.Run(ctx, name, args...)
}
