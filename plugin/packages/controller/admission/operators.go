package admission

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
)

// operatorsAnnotation lists the Operators on the policy PolicyHeritage.
const operatorsAnnotation = "packages.tazuna.pepabo.com/trusted-operators"

// operatorAdvice is a CEL expression for the end of a refusal. It names the flag if the user is a ServiceAccount.
const operatorAdvice = "request.userInfo.username.matches('^system:serviceaccount:[^:]+:[^:]+$') ? " +
	"'. To allow this operator, install the controller with --trusted-operator=' + request.userInfo.username.split(':')[2] + '/' + request.userInfo.username.split(':')[3] : ''"

// Operators are ServiceAccounts that may change the objects of applications, as NAMESPACE/NAME.
type Operators []string

// Validate returns an error for an invalid name, and for operators without policies.
func (o Operators) Validate(protect bool) error {
	for _, text := range o {
		namespace, name, _ := strings.Cut(text, "/")
		if len(validation.IsDNS1123Label(namespace)) > 0 || len(validation.IsDNS1123Subdomain(name)) > 0 {
			return fmt.Errorf("--trusted-operator: wanted a ServiceAccount as NAMESPACE/NAME, found %q", text)
		}
		if !protect {
			return fmt.Errorf("--trusted-operator %s needs --protect", text)
		}
	}
	return nil
}

// ReadOperators returns the operators of the live policy PolicyHeritage.
func ReadOperators(policy *unstructured.Unstructured) Operators {
	return strings.FieldsFunc(policy.GetAnnotations()[operatorsAnnotation], func(r rune) bool { return r == ',' })
}

// String returns the sorted operators, separated by commas.
func (o Operators) String() string { return strings.Join(o.sorted(), ",") }

func (o Operators) sorted() []string { return slices.Compact(slices.Sorted(slices.Values(o))) }

func (o Operators) annotate(policy map[string]any) {
	if len(o) > 0 {
		(&unstructured.Unstructured{Object: policy}).SetAnnotations(map[string]string{operatorsAnnotation: o.String()})
	}
}

func (o Operators) users() []string {
	var users []string
	for _, text := range o.sorted() {
		users = append(users, "system:serviceaccount:"+strings.Replace(text, "/", ":", 1))
	}
	return users
}
