package printers

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kubeprinters "k8s.io/cli-runtime/pkg/printers"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Formats lists the values of -o, in addition to the default text.
func Formats() []string {
	return []string{
		"json", "yaml", "kyaml", "name", "jsonpath=…", "jsonpath-as-json=…", "jsonpath-file=…",
		"go-template=…", "go-template-file=…", "template=…", "templatefile=…",
	}
}

// Named is a result that supports -o name.
type Named interface {
	// Names returns one line for each object, in kubectl's form kind.group/name.
	Names() []string
}

// Structured prints a result in one of kubectl's machine formats, without colours.
// Items keep the order of the result, keys are sorted, and numbers are exact. If the
// format or its template is invalid, it returns an error before it writes anything.
func Structured(w io.Writer, format string, result any) error {
	switch format {
	case "json", "yaml", "kyaml":
		return printWhole(w, format, result)
	case "name":
		return printNames(w, result)
	}
	printer, err := templatePrinter(format)
	if err != nil {
		return err
	}
	body, err := toObject(result)
	if err != nil {
		return err
	}
	return printer.PrintObj(body, w)
}

func printWhole(w io.Writer, format string, result any) error {
	body, err := toObject(result)
	if err != nil {
		return err
	}
	switch format {
	case "json":
		return encodeJSON(w, body.Object, "    ")
	case "kyaml":
		return printKYAML(w, body.Object)
	}
	// The YAML printer of cli-runtime would round numbers that don't fit into a
	// float64.
	data, err := yamlio.Encode(body.Object)
	if err != nil {
		return fmt.Errorf("encode YAML: %w", err)
	}
	_, err = w.Write(data)
	return err
}

// notInYAML matches the characters that JSON allows in a string, but YAML doesn't.
var notInYAML = regexp.MustCompile(`[\x7f-\x9f\x{fffe}\x{ffff}]`)

func printKYAML(w io.Writer, body map[string]any) error {
	data, err := object.EncodeJSON(body)
	if err != nil {
		return fmt.Errorf("encode KYAML: %w", err)
	}
	return (&kubeprinters.KYAMLPrinter{}).PrintObj(&runtime.Unknown{Raw: notInYAML.ReplaceAllFunc(data, object.EscapeJSON)}, w)
}

func printNames(w io.Writer, result any) error {
	var names []string
	switch r := result.(type) {
	case *report.Plan:
		names = reportNames(r)
	case Named:
		names = r.Names()
	default:
		return fmt.Errorf("-o name can't print a %T", result)
	}
	var b strings.Builder
	for _, name := range names {
		b.WriteString(cleanCell(name) + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// reportNames returns the names of the objects that have an operation.
func reportNames(r *report.Plan) []string {
	var names []string
	for _, o := range r.Objects {
		if o.Op != plan.OpNone {
			group, _, found := strings.Cut(o.APIVersion, "/")
			if !found {
				group = ""
			}
			names = append(names, kubectlName(group, o.Kind, o.Name))
		}
	}
	return names
}

// kubectlName returns a name in the format of kubectl's -o name: deployment.apps/web.
func kubectlName(group, kind, name string) string {
	out := strings.ToLower(kind)
	if group != "" {
		out += "." + group
	}
	return out + "/" + name
}

// templatePrinter returns the printer for formats with an argument: name=argument.
func templatePrinter(format string) (kubeprinters.ResourcePrinter, error) {
	name, argument, _ := strings.Cut(format, "=")
	text := argument
	switch name {
	case "jsonpath", "jsonpath-as-json", "go-template", "template":
	case "jsonpath-file", "go-template-file", "templatefile":
		data, err := os.ReadFile(argument)
		if err != nil {
			return nil, fmt.Errorf("-o %s: %w", name, err)
		}
		text = string(data)
	default:
		return nil, fmt.Errorf("-o: wanted one of %s, found %q", strings.Join(Formats(), ", "), format)
	}
	if text == "" {
		return nil, fmt.Errorf("-o %s: wanted %s=TEMPLATE, found no template", name, name)
	}
	if strings.HasPrefix(name, "jsonpath") {
		return jsonPathPrinter(name, text)
	}
	printer, err := kubeprinters.NewGoTemplatePrinter([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("-o %s: %w", name, err)
	}
	printer.AllowMissingKeys(true)
	return printer, nil
}

func jsonPathPrinter(name, text string) (kubeprinters.ResourcePrinter, error) {
	printer, err := kubeprinters.NewJSONPathPrinter(text)
	if err != nil {
		return nil, fmt.Errorf("-o %s: %w", name, err)
	}
	printer.AllowMissingKeys(true)
	printer.EnableJSONOutput(name == "jsonpath-as-json")
	return printer, nil
}

// toObject converts a result to the type that kubectl's printers expect. Numbers are
// int64 if they fit. Otherwise they keep their text.
func toObject(result any) (*unstructured.Unstructured, error) {
	data, err := object.EncodeJSON(result)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", result, err)
	}
	body, err := object.DecodeJSON(data)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", result, err)
	}
	if list, ok := body["objects"]; ok && list == nil {
		body["objects"] = []any{} // the list may be empty but never null
	}
	return &unstructured.Unstructured{Object: body}, nil
}

var _ runtime.Object = &unstructured.Unstructured{}
