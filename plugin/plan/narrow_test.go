package plan

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"
)

func TestSelected(t *testing.T) {
	report := &Report{Objects: []ObjectReport{
		{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", Labels: map[string]string{"app": "web"}, Op: OpUpdate},
		{APIVersion: "networking.k8s.io/v1", Kind: "NetworkPolicy", Name: "closed"},
		{APIVersion: "v1", Kind: "ConfigMap", Name: "a"},
	}}
	label := func(text string) labels.Selector {
		s, err := labels.Parse(text)
		require.NoError(t, err)
		return s
	}
	const there = "; kinds in the plan: ConfigMap, Deployment, NetworkPolicy"
	tests := map[string]struct {
		selection Selection
		want      []string
		failure   string
	}{
		"no selection":                     {Selection{}, []string{"web", "closed", "a"}, ""},
		"kind":                             {Selection{Kinds: []string{"deployment"}}, []string{"web"}, ""},
		"plural":                           {Selection{Kinds: []string{"Deployments", "networkpolicies"}}, []string{"web", "closed"}, ""},
		"plural with group":                {Selection{Kinds: []string{"deployments.apps"}}, []string{"web"}, ""},
		"unknown kind":                     {Selection{Kinds: []string{"deployment", "nosuch"}}, nil, `no object in the plan has the kind "nosuch"` + there},
		"unknown group":                    {Selection{Kinds: []string{"deployments.batch"}}, nil, `no object in the plan has the kind "Deployment.batch"` + there},
		"unknown name":                     {Selection{Names: []string{"we"}}, nil, `no object in the plan has the name "we"` + there},
		"unknown label":                    {Selection{Labels: label("app=db")}, nil, `no object in the plan has the labels "app=db"` + there},
		"no object matches all selections": {Selection{Kinds: []string{"configmap"}, Names: []string{"web"}}, nil, "no object in the plan has the selected kind, name and labels together" + there},
		"no object with this operation":    {Selection{Ops: []Op{OpDelete}}, nil, ""},
		"kind without this operation":      {Selection{Kinds: []string{"configmap"}, Ops: []Op{OpDelete}}, nil, ""},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := report.Narrow(tc.selection)
			if tc.failure != "" {
				require.EqualError(t, err, tc.failure)
				return
			}
			require.NoError(t, err)
			var names []string
			for _, o := range got.Objects {
				names = append(names, o.Name)
			}
			require.Equal(t, tc.want, names)
		})
	}
}
