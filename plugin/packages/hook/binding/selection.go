package binding

import "strings"

// DescribeSelection returns the kind and the selectors of a binding, such as
// "Service (v1) in namespace shop with labels peer=true".
func (k *Kubernetes) DescribeSelection() string {
	text := k.Kind
	if k.APIVersion != "" {
		text += " (" + k.APIVersion + ")"
	}
	places := k.describeNamespaces()
	if len(places) > 0 {
		text += " in " + strings.Join(places, " or ")
	}
	selectors := k.describeSelectors()
	if len(selectors) > 0 {
		text += " with " + strings.Join(selectors, " and ")
	}
	return text
}

func (k *Kubernetes) describeNamespaces() []string {
	var places []string
	for _, name := range k.Namespaces {
		places = append(places, "namespace "+name)
	}
	if k.NamespaceLabels != nil {
		places = append(places, "namespaces labelled "+k.NamespaceLabels.String())
	}
	return places
}

func (k *Kubernetes) describeSelectors() []string {
	var selectors []string
	if len(k.Names) > 0 {
		selectors = append(selectors, "name "+strings.Join(k.Names, " or "))
	}
	if !k.Labels.Empty() {
		selectors = append(selectors, "labels "+k.Labels.String())
	}
	for _, f := range k.Fields {
		selectors = append(selectors, "field "+f.String())
	}
	return selectors
}

// String returns the requirement as in a field selector, such as "status.phase=Running".
func (f FieldRequirement) String() string {
	if f.Equal {
		return f.Field + "=" + f.Value
	}
	return f.Field + "!=" + f.Value
}
