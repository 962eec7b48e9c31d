package formats

import (
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kubeprinters "k8s.io/cli-runtime/pkg/printers"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

func printJSON(result any, o printers.Options) error {
	body, err := toObject(result)
	if err != nil {
		return err
	}
	return printers.EncodeJSON(o.Out, body.Object, "    ")
}

// printYAML doesn't use the printer of cli-runtime, which rounds numbers to float64.
func printYAML(result any, o printers.Options) error {
	body, err := toObject(result)
	if err != nil {
		return err
	}
	data, err := yamlio.Encode(body.Object)
	if err != nil {
		return fmt.Errorf("encode YAML: %w", err)
	}
	_, err = o.Out.Write(data)
	return err
}

// notInYAML matches the characters that JSON allows in a string, but YAML doesn't.
var notInYAML = regexp.MustCompile(`[\x7f-\x9f\x{fffe}\x{ffff}]`)

func printKYAML(result any, o printers.Options) error {
	body, err := toObject(result)
	if err != nil {
		return err
	}
	data, err := object.EncodeJSON(body.Object)
	if err != nil {
		return fmt.Errorf("encode KYAML: %w", err)
	}
	return (&kubeprinters.KYAMLPrinter{}).PrintObj(&runtime.Unknown{Raw: notInYAML.ReplaceAllFunc(data, object.EscapeJSON)}, o.Out)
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
	list, ok := body["objects"]
	if ok && list == nil {
		body["objects"] = []any{} // the list may be empty but never null
	}
	return &unstructured.Unstructured{Object: body}, nil
}
