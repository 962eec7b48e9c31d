package binding

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/labels"
)

func TestSelectionNamesKindAndSelectors(t *testing.T) {
	all := labels.Everything()
	peers := labels.SelectorFromSet(labels.Set{"peer": "true"})
	for want, k := range map[string]Kubernetes{
		"Node": {Kind: "Node", Labels: all},
		"Service (v1) in namespace shop with labels peer=true": {Kind: "Service", APIVersion: "v1", Namespaces: []string{"shop"}, Labels: peers},
		"Pod in namespace a or namespaces labelled peer=true":  {Kind: "Pod", Namespaces: []string{"a"}, NamespaceLabels: peers, Labels: all},
		"Pod with name a or b and field status.phase!=Failed": {
			Kind: "Pod", Names: []string{"a", "b"}, Labels: all, Fields: []FieldRequirement{{Field: "status.phase", Value: "Failed"}},
		},
	} {
		assert.Equal(t, want, k.DescribeSelection())
	}
}
