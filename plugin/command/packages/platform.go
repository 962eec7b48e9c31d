package packages

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// platformOptions configure the data that templates read besides their values.
type platformOptions struct {
	file        string
	kubeVersion string
	repository  string
}

func (o *platformOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.file, "platform", "",
		"YAML or JSON file with values to add to the .Platform defaults; - is standard input", flags.Input)
	f.StringVar(&o.kubeVersion, "kube-version", chart.DefaultKubeVersion, "Kubernetes version that templates see",
		flags.Input)
	f.StringVar(&o.repository, "repository", "", "Image repository (default registry.example.com/packages)",
		flags.Input)
	_ = cmd.MarkFlagFilename("platform", "yaml", "yml", "json") // only fails if the flag doesn't exist
}

// request returns the render request for the selected instance.
func (o *platformOptions) request(env *cli.Env, of *packageOptions) (render.Request, error) {
	instance, err := of.identity(env)
	if err != nil {
		return render.Request{}, err
	}
	r := render.Request{
		Instance:     render.Instance{Namespace: instance.Namespace, Name: instance.Name},
		Registry:     render.Registry{Repository: o.repository},
		Capabilities: chart.Capabilities{KubeVersion: o.kubeVersion},
		Kinds:        builder.Builtin{}.Namespaced,
		Masker:       env.Masker(false),
	}
	if o.file == "" {
		return r, nil
	}
	data, err := readText(env, o.file)
	if err != nil {
		return r, fmt.Errorf("--platform: %w", err)
	}
	r.Platform, err = yamlio.DecodeMap(data, "--platform "+o.file, yamlio.Data)
	return r, err
}

// shownObjects returns masked copies of the objects.
func shownObjects(objects []object.Object, m mask.Masker) []object.Object {
	bodies := make([]map[string]any, len(objects))
	for i, o := range objects {
		bodies[i] = o.Body
	}
	m = m.WithSecrets(mask.FindInManifest(bodies)).WithoutRandomTexts()
	shown := make([]object.Object, len(objects))
	for i, o := range objects {
		shown[i] = object.Object{Body: mask.PreventApply(o.Body, m.Object(o.Body)), Origin: o.Origin}
	}
	return shown
}

// writeObjects prints the objects as YAML documents, each with the name of its
// template.
func writeObjects(out io.Writer, objects []object.Object) error {
	text, err := render.Stream(objects)
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, text)
	return err
}
