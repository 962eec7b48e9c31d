package command

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
)

type exportOptions struct {
	run.SecretExport
	yes bool
}

func newSecretToGenesisSecret(env *Env) *cobra.Command {
	o := &exportOptions{}
	cmd := &cobra.Command{
		Use:   "secret-to-genesissecret --op-host HOST --vault VAULT",
		Short: "Put live Secrets into 1Password, and write the GenesisSecret files that make them again",
		Long: `Makes an item of 1Password of each Secret of a namespace, named NAMESPACE.NAME, with the
command op, and writes a GenesisSecret file for it. An item that is there is compared and
never changed; where its values differ, the Secret is left out. Nothing is written to the
cluster, and no value is shown, or handed over otherwise than on op's standard input.

Left out are Secrets that are made by controllers, tokens of service accounts, releases
of Helm, the records of this tool, and those with values that are no text.

Exit codes: 0 done, 1 if a Secret could not be exported.`,
		Example: fmt.Sprintf(`  %[1]s secret-to-genesissecret -n shop --op-host example.1password.com --vault Infra --dry-run
  %[1]s secret-to-genesissecret -A -l team=shop --op-host example.1password.com --vault Infra --dump-dir secrets`, env.Name),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	f := cmd.Flags()
	f.StringVar(&o.Host, "op-host", "", "The host in the addresses of items, op://HOST/VAULT/ITEM")
	f.StringVar(&o.Vault, "vault", "", "The vault of the items")
	f.StringVar(&o.Note, "note", "", "The note of new items")
	f.StringVarP(&o.Selector, "selector", "l", "", "Only Secrets with these labels (kubectl's selector)")
	f.StringVar(&o.Selector, "label-selector", "", "Accepted for old scripts: the same as --selector")
	_ = f.MarkHidden("label-selector")
	f.StringVar(&o.NameRegex, "name-regex", "", "Only Secrets whose name matches (Go syntax, not anchored)")
	f.BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "Secrets of all namespaces; the files are named NAMESPACE.NAME.yaml then")
	f.StringVar(&o.Dir, "dump-dir", ".", "Where the files are written")
	f.BoolVar(&o.DryRun, "dry-run", false, "Only show what would be done; op is asked for the titles of the vault's items")
	f.BoolVarP(&o.yes, "yes", "y", false, "Don't ask before writing")
	return cmd
}

func (o *exportOptions) run(ctx context.Context, env *Env) error {
	if o.Host == "" || o.Vault == "" && !o.DryRun {
		return errors.New("--op-host and --vault: wanted both, they name where the items go. --dry-run needs no --vault")
	}
	client, err := env.connect()
	if err != nil {
		return err
	}
	o.Confirm = func(question string) error {
		return env.confirm(ctx, o.yes, question, client.Context().Context)
	}
	return env.host().ExportSecrets(ctx, client, o.SecretExport)
}
