package builder

import (
	"context"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// TypeGenesisSecret is the type for GenesisSecret files, which describe Secrets with
// values from a provider.
const TypeGenesisSecret = "genesissecret"

func genesisType() Type {
	return Type{
		Type:  config.Type{Name: TypeGenesisSecret, Block: "genesisSecret", Read: readGenesisOptions},
		build: buildGenesis,
	}
}

// readGenesisOptions reads the genesisSecret block, which has no keys yet.
func readGenesisOptions(r config.Reader, block *yamlio.Node, at string, _ *config.Manifest) {
	if block != nil {
		r.Mapping(block, at)
	}
}

// buildGenesis reads the values from the provider and creates one Secret for each
// output.
func buildGenesis(ctx context.Context, b Builder, m Manifest) (content, error) {
	secret, warnings, err := secretsource.Load(b.Files, m.Path, b.Lenient)
	if err != nil {
		return content{}, err
	}
	all := content{alwaysSync: true}
	for _, w := range warnings {
		all.Warnings = append(all.Warnings, w.Warning())
	}
	values := placeholders(secret)
	var concealed []string
	if b.Unresolved {
		err = b.providers().Check(secret)
	} else {
		values, concealed, err = b.providers().Resolve(ctx, secret)
	}
	if b.AllowsUnread && ctx.Err() == nil {
		isRead := err == nil
		if !isRead {
			all.Warnings = append(all.Warnings, object.Warning{Text: err.Error()})
			values = placeholders(secret)
		}
		var data []byte
		data, err = b.Files.ReadFile(m.Path) // the digest covers the bytes
		b.addSecretFile(m.Path, data, isRead)
	}
	if err != nil {
		return content{}, err
	}
	all.secrets = mask.NewSecrets(concealed...)
	all.Objects = secret.Objects(values)
	all.text = secret.Text(values)
	return all, nil
}

// placeholders returns the keys of a file's values. Values from a provider are empty.
func placeholders(s *secretsource.Secret) secretsource.Values {
	values := secretsource.Values{}
	maps.Copy(values, s.Static)
	for _, source := range s.Sources {
		for _, item := range source.Items {
			values[item.MapTo] = ""
		}
	}
	return values
}
