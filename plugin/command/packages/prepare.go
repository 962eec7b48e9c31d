package packages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

const showSecretsHelp = "Don't mask secret settings, the values of Secrets, and passwords outside them"

// inputOptions configure the settings and values of a package.
type inputOptions struct {
	settings    string
	format      int
	complete    bool
	showSecrets bool
}

// addFlags adds all input flags. Use it for commands that show the result after the
// hooks have run.
func (o *inputOptions) addFlags(cmd *cobra.Command) {
	o.addSettingsFlag(cmd)
	flags.For(cmd).BoolVar(&o.complete, "complete", true, "Use example values in place of the missing ones that hooks would set", flags.Input)
	o.addSecretsFlag(cmd)
}

func (o *inputOptions) addSecretsFlag(cmd *cobra.Command) {
	flags.For(cmd).BoolVar(&o.showSecrets, "show-secrets", false, showSecretsHelp, flags.Output)
}

func (o *inputOptions) addSettingsFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(&o.settings, "settings", "",
		"YAML or JSON file with the settings of the instance; - is standard input (default: the schema's examples and defaults)",
		flags.Common)
	flags.For(cmd).IntVar(&o.format, "settings-version", 1,
		"Version of the package's settings that --settings was written for. Older ones are converted; 0 is the latest",
		flags.Input)
	_ = cmd.MarkFlagFilename("settings", "yaml", "yml", "json") // only fails if the flag doesn't exist
}

// read returns the settings from the file, or nil without a file.
func (o *inputOptions) read(env *cli.Env) (map[string]any, error) {
	return readMapping(env, "--settings", o.settings)
}

// readMapping returns the mapping in the file of a flag, or nil if the flag isn't set.
func readMapping(env *cli.Env, flag, path string) (map[string]any, error) {
	if path == "" {
		return nil, nil
	}
	data, err := readInput(env, flag, path)
	if err != nil {
		return nil, err
	}
	return yamlio.DecodeMap(data, flag+" "+path, yamlio.Data)
}

// readInput reads the file of a flag. It warns if the file is masked output of another command.
func readInput(env *cli.Env, flag, path string) ([]byte, error) {
	data, err := readText(env, path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	if mask.HasPlaceholder(string(data)) {
		env.Warn(fmt.Sprintf(`%s has masked values, which are used as text. Save it with --show-secrets, or use "packages hooks replay"`, path))
	}
	return data, nil
}

// readText reads a text file, or standard input for "-".
func readText(env *cli.Env, path string) ([]byte, error) {
	if input.IsStream(path) {
		data, err := env.Host().Streams.Read(path, env.In, inputfile.MaxBytes)
		return inputfile.Decode(data), err
	}
	return inputfile.ReadText(path)
}

// prepare returns the settings and values of a package and validates the settings.
// Values that hooks set may still be missing.
func (o *inputOptions) prepare(ctx context.Context, env *cli.Env, p *source.Package) (*render.Prepared, error) {
	settings, err := o.read(env)
	if err != nil {
		return nil, err
	}
	prepared, findings, err := render.Prepare(ctx, p.Bundle, render.Inputs{
		Settings: settings,
		Format:   o.format,
		Complete: o.complete,
	})
	warnFindings(env, bundle.Warnings(findings))
	if err != nil {
		return nil, err
	}
	o.noteSource(env, prepared)
	return prepared, nil
}

// noteSource prints a note if the settings are examples, or were converted.
func (o *inputOptions) noteSource(env *cli.Env, prepared *render.Prepared) {
	if prepared.Guessed && prepared.Sources.Schemas.Settings != nil {
		env.Note("no --settings: using the schema's examples and defaults")
	}
	latest := len(prepared.Bundle.Conversions) + 1
	if !prepared.Guessed && o.format > 0 && o.format < latest {
		env.Note("--settings is read as settingsVersion %d and converted to %d: use --settings-version for another format",
			o.format, latest)
	}
}

// prepareAndValidate does the same as prepare and also validates the values. It is for values that
// include the results of hooks.
func (o *inputOptions) prepareAndValidate(
	ctx context.Context, env *cli.Env, p *source.Package,
) (*render.Prepared, error) {
	prepared, err := o.prepare(ctx, env, p)
	if err != nil {
		return nil, err
	}
	return prepared, prepared.CheckValues(ctx, schema.Check{})
}
