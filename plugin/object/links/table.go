package links

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	gatewayAPI = "gateway.networking.k8s.io"
	networking = "networking.k8s.io"
	monitoring = "monitoring.coreos.com"
	rbac       = "rbac.authorization.k8s.io"
	containers = "initContainers|containers|ephemeralContainers"
)

// resourceGroup has the kinds with which Pods claim devices.
const resourceGroup = "resource.k8s.io"

func inGroup(group string, names ...string) (all []schema.GroupKind) {
	for _, name := range names {
		all = append(all, schema.GroupKind{Group: group, Kind: name})
	}
	return all
}

var (
	pod                   = inGroup("", "Pod")
	service               = inGroup("", "Service")
	secret                = inGroup("", "Secret")
	configMap             = inGroup("", "ConfigMap")
	account               = inGroup("", "ServiceAccount")
	claim                 = inGroup("", "PersistentVolumeClaim")
	statefulSet           = inGroup("apps", "StatefulSet")
	rollout               = []schema.GroupKind{kinds.Rollout}
	priorityClass         = inGroup("scheduling.k8s.io", "PriorityClass")
	runtimeClass          = inGroup("node.k8s.io", "RuntimeClass")
	resourceClaim         = inGroup(resourceGroup, "ResourceClaim")
	resourceClaimTemplate = inGroup(resourceGroup, "ResourceClaimTemplate")
	storageClass          = inGroup("storage.k8s.io", "StorageClass")
	attributesClass       = inGroup("storage.k8s.io", "VolumeAttributesClass")
	ingressClass          = inGroup(networking, "IngressClass")
	gatewayClass          = inGroup(gatewayAPI, "GatewayClass")
	webhooks              = kinds.ListWebhookConfigurations()
	apiService            = inGroup("apiregistration.k8s.io", "APIService")
	definition            = []schema.GroupKind{kinds.CustomResourceDefinition}

	clusterScoped = slices.Concat(priorityClass, runtimeClass, storageClass, attributesClass, ingressClass, gatewayClass, webhooks, apiService,
		definition, inGroup(rbac, "ClusterRole", "ClusterRoleBinding"))
	keptKinds = slices.Concat(configMap, secret, claim, account, priorityClass, runtimeClass, resourceClaim, resourceClaimTemplate,
		attributesClass)
)

// listPodRows returns the links that Pods need to start.
func listPodRows() []*Row {
	content := func(path string, to []schema.GroupKind, name string, use Use) *Row {
		purpose := map[Use]string{AsVolume: "a volume", AsVariable: "a variable", AsEnvFrom: "variables"}[use]
		return &Row{
			From:       pod,
			Path:       path,
			To:         to,
			NameAt:     name,
			Purpose:    purpose,
			Use:        use,
			Orders:     true,
			optionalIf: isMarkedOptional,
			unless:     isHiddenByClaimTemplate,
		}
	}
	return []*Row{
		{From: pod, To: account, NameAt: "serviceAccountName", Purpose: "its account", Use: AsAccount, Orders: true},
		{
			From:      pod,
			Path:      "imagePullSecrets",
			To:        secret,
			NameAt:    "name",
			Purpose:   "its pull secret",
			Use:       AsPullSecret,
			Orders:    true,
			MayDangle: true,
		},
		content("volumes.configMap", configMap, "name", AsVolume),
		content("volumes.secret", secret, "secretName", AsVolume),
		content("volumes.persistentVolumeClaim", claim, "claimName", AsVolume),
		content("volumes.projected.sources.configMap", configMap, "name", AsVolume),
		content("volumes.projected.sources.secret", secret, "name", AsVolume),
		content(containers+".envFrom.configMapRef", configMap, "name", AsEnvFrom),
		content(containers+".envFrom.secretRef", secret, "name", AsEnvFrom),
		content(containers+".env.valueFrom.configMapKeyRef", configMap, "name", AsVariable),
		content(containers+".env.valueFrom.secretKeyRef", secret, "name", AsVariable),
		{From: pod, Path: "volumes.csi.nodePublishSecretRef", To: secret, NameAt: "name", Purpose: "the login of a volume"},
		{From: pod, To: priorityClass, NameAt: "priorityClassName", Purpose: "its priority", Use: AsClass, Orders: true},
		{From: pod, To: runtimeClass, NameAt: "runtimeClassName", Purpose: "its runtime", Use: AsClass},
		{From: pod, Path: "resourceClaims", To: resourceClaim, NameAt: "resourceClaimName", Purpose: "a device", Orders: true},
		{From: pod, Path: "resourceClaims", To: resourceClaimTemplate, NameAt: "resourceClaimTemplateName", Purpose: "a device", Orders: true},
		{
			From:    pod,
			Path:    containers + ".livenessProbe|readinessProbe|startupProbe.httpGet|tcpSocket",
			PortAt:  "port",
			Purpose: "the port of a probe",
		},
		{From: account, Path: "imagePullSecrets", To: secret, NameAt: "name", Purpose: "its pull secret", MayDangle: true},
		{From: rollout, Path: "spec.workloadRef", To: inGroup("apps", "Deployment", "ReplicaSet"), NameAt: "name", Purpose: "its template"},
		{From: claim, Path: "spec", To: storageClass, NameAt: "storageClassName", Purpose: "its class", MayDangle: true},
		{From: claim, Path: "spec", To: attributesClass, NameAt: "volumeAttributesClassName", Purpose: "its attributes"},
		{
			From:    statefulSet,
			Path:    "spec.volumeClaimTemplates.spec",
			To:      attributesClass,
			NameAt:  "volumeAttributesClassName",
			Purpose: "the attributes of new PVCs",
		},
		{
			From:      statefulSet,
			Path:      "spec.volumeClaimTemplates.spec",
			To:        storageClass,
			NameAt:    "storageClassName",
			Purpose:   "the class of new PVCs",
			MayDangle: true,
		},
	}
}

// listTrafficRows returns the links that requests follow.
func listTrafficRows() []*Row {
	ingress := inGroup(networking, "Ingress")
	gateway := inGroup(gatewayAPI, "Gateway")
	routes := inGroup(gatewayAPI, "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute")
	server := func(from []schema.GroupKind, path string) *Row {
		return &Row{
			From:              from,
			Path:              path,
			To:                service,
			NameAt:            "name",
			PortAt:            "port",
			DefaultPort:       "443",
			Purpose:           "its server",
			CrossesNamespaces: true,
			Orders:            true,
			optionalIf:        ignoresFailures,
		}
	}
	return []*Row{
		{From: service, Path: "spec", To: pod, SelectorAt: "spec.selector", Purpose: "its Pods", Use: AsEndpoints, Orders: true},
		{
			From:       service,
			Path:       "spec.ports",
			To:         pod,
			SelectorAt: "spec.selector",
			PortAt:     "targetPort|port",
			Purpose:    "a target port",
			Use:        AsEndpoints,
		},
		{From: statefulSet, Path: "spec", To: service, NameAt: "serviceName", Purpose: "the DNS names of its Pods", MayDangle: true},
		{
			From:      ingress,
			Path:      "spec.rules.http.paths.backend.service",
			To:        service,
			NameAt:    "name",
			PortAt:    "port.name|number",
			Purpose:   "its backend",
			Use:       AsBackend,
			Collision: &Collision{},
			unless:    isAction,
		},
		{
			From:    ingress,
			Path:    "spec.defaultBackend.service",
			To:      service,
			NameAt:  "name",
			PortAt:  "port.name|number",
			Purpose: "its default backend",
			Use:     AsBackend,
			unless:  isAction,
		},
		{From: ingress, Path: "spec.tls", To: secret, NameAt: "secretName", Purpose: "its certificate", Use: AsCertificate},
		{From: ingress, Path: "spec", To: ingressClass, NameAt: "ingressClassName", Purpose: "its class"},
		{
			From:              inGroup(gatewayAPI, "Gateway", "ListenerSet"),
			Path:              "spec.listeners.tls.certificateRefs",
			To:                secret,
			NameAt:            "name",
			Purpose:           "its certificate",
			Use:               AsCertificate,
			CrossesNamespaces: true,
		},
		{From: gateway, Path: "spec", To: gatewayClass, NameAt: "gatewayClassName", Purpose: "its class"},
		{
			From:              routes,
			Path:              "spec.rules.backendRefs",
			To:                service,
			NameAt:            "name",
			PortAt:            "port",
			Purpose:           "its backend",
			Use:               AsBackend,
			CrossesNamespaces: true,
			Collision:         &Collision{},
			optionalIf:        hasNoWeight,
		},
		{
			From:              routes,
			Path:              "spec.parentRefs",
			To:                slices.Concat(gateway, service),
			NameAt:            "name",
			PortAt:            "sectionName|port",
			Purpose:           "its parent",
			CrossesNamespaces: true,
		},
		{From: rollout, Path: "spec.strategy.blueGreen", To: service, NameAt: "activeService", Purpose: "its active Service"},
		{From: rollout, Path: "spec.strategy.blueGreen", To: service, NameAt: "previewService", Purpose: "its preview Service"},
		{From: rollout, Path: "spec.strategy.canary", To: service, NameAt: "stableService", Purpose: "its stable Service"},
		{From: rollout, Path: "spec.strategy.canary", To: service, NameAt: "canaryService", Purpose: "its canary Service"},
		server(webhooks, "webhooks.clientConfig.service"),
		server(apiService, "spec.service"),
		server(definition, "spec.conversion.webhook.clientConfig.service"),
	}
}

// listPolicyRows returns the links of objects that scale, protect, observe or authorize workloads.
func listPolicyRows() []*Row {
	scaled := slices.Concat(inGroup("apps", "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet"), rollout)
	scalers := slices.Concat(inGroup("autoscaling", "HorizontalPodAutoscaler"), inGroup("keda.sh", "ScaledObject"))
	policy := inGroup(networking, "NetworkPolicy")
	serviceMonitor := inGroup(monitoring, "ServiceMonitor")
	podMonitor := inGroup(monitoring, "PodMonitor")
	return []*Row{
		{
			From:      scalers,
			Path:      "spec.scaleTargetRef",
			To:        scaled,
			NameAt:    "name",
			Purpose:   "its target",
			Use:       AsScaled,
			Collision: &Collision{scalesAtDeletionIf: "spec.advanced.restoreToOriginalReplicaCount"},
		},
		{
			From:    inGroup("autoscaling.k8s.io", "VerticalPodAutoscaler"),
			Path:    "spec.targetRef",
			To:      scaled,
			NameAt:  "name",
			Purpose: "its target",
		},
		{From: inGroup("policy", "PodDisruptionBudget"), Path: "spec", To: pod, SelectorAt: "selector", Purpose: "its Pods"},
		{From: policy, Path: "spec", To: pod, SelectorAt: "podSelector", Purpose: "its Pods"},
		{
			From:       policy,
			Path:       "spec.ingress.ports",
			To:         pod,
			SelectorAt: "spec.podSelector",
			PortAt:     "port",
			Purpose:    "an allowed port",
			Use:        AsAllowedPort,
			unless:     hasField("endPort"),
		},
		{
			From:       policy,
			Path:       "spec.ingress|egress.from|to",
			To:         pod,
			SelectorAt: "podSelector",
			Purpose:    "an allowed peer",
			unless:     hasField("namespaceSelector"),
		},
		{From: serviceMonitor, Path: "spec", To: service, SelectorAt: "selector", Purpose: "its targets", CrossesNamespaces: true},
		{
			From:              serviceMonitor,
			Path:              "spec.endpoints",
			To:                service,
			SelectorAt:        "spec.selector",
			PortAt:            "port",
			Purpose:           "its metrics port",
			CrossesNamespaces: true,
		},
		{From: podMonitor, Path: "spec", To: pod, SelectorAt: "selector", Purpose: "its targets", CrossesNamespaces: true},
		{
			From:              podMonitor,
			Path:              "spec.podMetricsEndpoints",
			To:                pod,
			SelectorAt:        "spec.selector",
			PortAt:            "port|portNumber",
			Purpose:           "its metrics port",
			CrossesNamespaces: true,
		},
		{
			From:    inGroup(rbac, "RoleBinding"),
			Path:    "roleRef",
			To:      inGroup(rbac, "Role", "ClusterRole"),
			NameAt:  "name",
			Purpose: "its role",
			Orders:  true,
		},
		{
			From:    inGroup(rbac, "ClusterRoleBinding"),
			Path:    "roleRef",
			To:      inGroup(rbac, "ClusterRole"),
			NameAt:  "name",
			Purpose: "its role",
			Orders:  true,
		},
		{
			From:              inGroup(rbac, "RoleBinding", "ClusterRoleBinding"),
			Path:              "subjects",
			To:                account,
			NameAt:            "name",
			Purpose:           "a subject",
			Use:               AsSubject,
			CrossesNamespaces: true,
			MayDangle:         true,
		},
	}
}

// listValueRows returns the collisions over values that are no link.
func listValueRows() []*Row {
	return []*Row{
		{From: service, Path: "spec", Collision: &Collision{noun: "node port", valueAt: "healthCheckNodePort"}},
		{From: service, Path: "spec.ports", Collision: &Collision{noun: "node port", valueAt: "nodePort"}},
		{From: priorityClass, Collision: &Collision{noun: "value globalDefault:", valueAt: "globalDefault"}},
		{
			From:      inGroup("cert-manager.io", "Certificate"),
			Path:      "spec",
			Collision: &Collision{noun: "Secret", valueAt: "secretName", isPerNamespace: true, reason: "IncorrectCertificate"},
		},
	}
}

func isMarkedOptional(l Link) bool { return l.Mapping["optional"] == true }

func ignoresFailures(l Link) bool { return l.Holder["failurePolicy"] == "Ignore" }

func hasNoWeight(l Link) bool { return l.Mapping["weight"] == int64(0) }

// isAction is true for a redirect or a fixed answer of AWS's load balancer controller.
func isAction(l Link) bool { return l.Port == "use-annotation" }

func hasField(key string) func(Link) bool { return func(l Link) bool { return l.Mapping[key] != nil } }

// isHiddenByClaimTemplate is true for a volume that a StatefulSet replaces with a claim.
func isHiddenByClaimTemplate(l Link) bool {
	return l.Use == AsVolume && slices.ContainsFunc(fields.MapsAt(fields.MapAt(l.source, "spec"), "volumeClaimTemplates"), func(t map[string]any) bool {
		return fields.TextAt(t, "metadata", "name") == l.Holder["name"]
	})
}

// HookAnnotation marks the hook of a chart. Its links don't count, since it only runs during a release.
const HookAnnotation = "helm.sh/hook"
