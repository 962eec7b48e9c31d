package formats

import (
	"fmt"

	kubeprinters "k8s.io/cli-runtime/pkg/printers"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func prepareJSONPath(asJSON bool) func(string) (Print, error) {
	return func(template string) (Print, error) {
		p, err := kubeprinters.NewJSONPathPrinter(template)
		if err != nil {
			return nil, err
		}
		p.AllowMissingKeys(true)
		p.EnableJSONOutput(asJSON)
		return printWith(p), nil
	}
}

func prepareGoTemplate(template string) (Print, error) {
	p, err := kubeprinters.NewGoTemplatePrinter([]byte(template))
	if err != nil {
		return nil, err
	}
	p.AllowMissingKeys(true)
	return printWith(p), nil
}

// fromFile reads the template from the file that the argument names.
func fromFile(prepare func(string) (Print, error)) func(string) (Print, error) {
	return func(path string) (Print, error) {
		data, err := inputfile.ReadText(path)
		if err != nil {
			return nil, err
		}
		if len(data) == 0 {
			return nil, fmt.Errorf("%s is empty: found no template", path)
		}
		return prepare(string(data))
	}
}

func printWith(p kubeprinters.ResourcePrinter) Print {
	return func(result any, o printers.Options) error {
		body, err := toObject(result)
		if err != nil {
			return err
		}
		return p.PrintObj(body, o.Out)
	}
}
