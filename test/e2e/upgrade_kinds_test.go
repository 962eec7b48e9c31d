package e2e

import "fmt"

// upgradedKinds returns the kinds of TestUpgradeOracle. Their edits choose between mutually
// exclusive fields, and omit fields that have defaults.
func upgradedKinds(group string) []editedKind {
	return []editedKind{
		upgradedWorkload(deployments(), "spec/template",
			set("spec/strategy", nil, m{"type": "Recreate"}, m{"type": "RollingUpdate"}, m{"rollingUpdate": m{"maxSurge": int64(2)}})),
		upgradedWorkload(statefulSets(), "spec/template",
			set("spec/updateStrategy", nil, m{"type": "OnDelete"}, m{"type": "RollingUpdate", "rollingUpdate": m{"partition": int64(1)}})),
		upgradedWorkload(cronJobs(), "spec/jobTemplate/spec/template", set("spec/concurrencyPolicy", nil, "Forbid", "Replace")),
		upgradedServices(), upgradedDefinitions(group), shelves(group),
	}
}

// upgradedWorkload replaces the edits of a workload by choices in its Pod template.
func upgradedWorkload(kind editedKind, template string, more ...edit) editedKind {
	container, http := template+"/spec/containers/0/", m{"httpGet": m{"port": int64(80), "path": "/"}}
	exec, tcp := m{"exec": m{"command": list("a")}}, m{"tcpSocket": m{"port": int64(80)}, "periodSeconds": int64(5)}
	kind.edits = metadata(append(more,
		set(container+"image", "example.com/web:1", "example.com/web:2"),
		set(container+"livenessProbe", nil, exec, http, tcp, m{"grpc": m{"port": int64(80)}}),
		set(container+"readinessProbe", nil, exec, http, tcp),
		set(container+"lifecycle", nil, m{"preStop": exec}, m{"preStop": http}, m{"postStart": exec}),
		set(container+"env", nil, list(m{"name": "A", "value": "1"}), list(m{"name": "A", "value": ""}),
			list(m{"name": "A", "valueFrom": m{"fieldRef": m{"fieldPath": "metadata.name"}}}),
			list(m{"name": "A", "valueFrom": m{"configMapKeyRef": m{"name": "a", "key": "b"}}})),
		set(container+"ports", nil, list(m{"name": "http", "containerPort": int64(80)}), list(m{"name": "http", "containerPort": int64(81)}),
			list(m{"containerPort": int64(80), "protocol": "UDP"})),
		set(container+"securityContext", nil, m{"runAsUser": int64(1)}, m{"capabilities": m{"drop": list("ALL")}}),
		set(template+"/spec/volumes", nil, list(m{"name": "data"}), list(m{"name": "data", "emptyDir": m{"medium": "Memory"}}),
			list(m{"name": "data", "configMap": m{"name": "a"}}), list(m{"name": "data", "secret": m{"secretName": "a"}}),
			list(m{"name": "data", "projected": m{"sources": list(m{"configMap": m{"name": "a"}})}}),
			list(m{"name": "data", "projected": m{"sources": list(m{"secret": m{"name": "a"}})}}),
			list(m{"name": "data", "hostPath": m{"path": "/a"}})),
		set(template+"/spec/hostNetwork", nil, true, false),
		set(template+"/spec/terminationGracePeriodSeconds", nil, int64(5), int64(30)),
	)...)
	return kind
}

func upgradedServices() editedKind {
	return editedKind{
		prefix: "service", resource: resourceOf("v1/services"),
		template: `{"apiVersion":"v1","kind":"Service","spec":{"selector":{"a":"b"},"ports":[{"port":80}]}}`,
		edits: metadata(
			set("spec/type", nil, "ClusterIP", "NodePort", "LoadBalancer"),
			set("spec/ports", list(m{"port": int64(80)}), list(m{"port": int64(81)}), list(m{"port": int64(80), "targetPort": "http"}),
				list(m{"port": int64(80), "name": "a"}, m{"port": int64(81), "name": "b"}), list(m{"port": int64(81), "name": "a"})),
			set("spec/sessionAffinity", nil, "ClientIP", "None"),
			set("spec/externalTrafficPolicy", nil, "Local"),
			set("spec/selector", m{"a": "b"}, m{"c": "d"}),
		),
	}
}

func upgradedDefinitions(group string) editedKind {
	kind := crds(group)
	webhook := m{"conversionReviewVersions": list("v1"), "clientConfig": m{"service": m{"name": "a", "namespace": "b"}}}
	kind.edits = metadata(
		set("spec/conversion", nil, m{"strategy": "None"}, m{"strategy": "Webhook", "webhook": webhook}),
		set("spec/versions/0/schema/openAPIV3Schema/description", nil, "some", "other"),
		set("spec/versions/0/additionalPrinterColumns", nil, list(m{"name": "A", "type": "string", "jsonPath": ".spec.a"})),
		set("spec/versions/0/subresources", nil, m{"status": m{}}),
		set("spec/names/shortNames", nil, list("a"), list("b")),
	)
	return kind
}

// shelves are custom resources with two choices: only one of s3 and gcs, and auto only with the
// default mode.
func shelves(group string) editedKind {
	return editedKind{
		prefix: "shelf", resource: resourceOf(group + "/v1/shelves"),
		template: fmt.Sprintf(`{"apiVersion":"%s/v1","kind":"Shelf","spec":{}}`, group),
		edits: metadata(
			set("spec/s3", nil, m{"bucket": "a"}, m{"bucket": "b"}), set("spec/gcs", nil, m{"bucket": "a"}, m{"zone": "b"}),
			set("spec/mode", nil, "Auto", "Manual"), set("spec/auto", nil, m{"every": int64(1)}, m{"at": "noon"}),
		),
	}
}

func shelfDefinition(group string) string {
	return `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"shelves.` + group + `"},
"spec":{"group":"` + group + `","scope":"Namespaced","names":{"kind":"Shelf","listKind":"ShelfList","plural":"shelves","singular":"shelf"},
"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","default":{},
"x-kubernetes-validations":[{"rule":"!(has(self.s3) && has(self.gcs))","message":"only one of s3 and gcs"},
{"rule":"self.mode == 'Auto' || !has(self.auto)","message":"auto only with mode Auto"}],
"properties":{"mode":{"type":"string","default":"Auto"},
"auto":{"type":"object","properties":{"every":{"type":"integer","default":5},"at":{"type":"string"}}},
"s3":{"type":"object","properties":{"bucket":{"type":"string"},"region":{"type":"string","default":"r1"}}},
"gcs":{"type":"object","properties":{"bucket":{"type":"string"},"zone":{"type":"string","default":"z1"}}}}}}}}}]}}`
}
