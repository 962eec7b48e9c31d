package e2e

// referenceReaders returns the pages of the reference whose commands need a cluster.
func referenceReaders() map[string]reader {
	return map[string]reader{
		"docs/reference/record.md": {
			prepare: kappApp + oneObject + "old.yaml\nkubectl label --local -f old.yaml app=web -o yaml | sed s/settings/old/ | kubectl apply -f -\n",
			fill:    []string{"APP", "web"},
			skip: map[string]string{
				"kubectl tazuna state adopt web --from helm": "see state-adopt.txtar", "kubectl tazuna state adopt web --from applyset": "see state-adopt.txtar",
			},
		},
		"docs/reference/troubleshooting.md": {until: applicationsHeading, prepare: applied, fill: []string{"KIND/NAME", "configmap/settings"}},
		"docs/reference/rules.md":           {prepare: applied},
	}
}
