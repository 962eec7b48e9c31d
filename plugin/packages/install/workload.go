package install

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
)

// Ports of the container.
const (
	metricsPort = 8080
	healthPort  = 8081
	webhookPort = 9443
)

// The writable directories of the container.
const (
	workDir      = "/var/lib/tazuna"
	runDir       = "/run/tazuna"
	temporaryDir = "/tmp"
)

// unprivileged is the user ID of the image. This user has no special rights.
const unprivileged = 65532

// terminationSeconds is longer than the controller needs to finish its current work.
const terminationSeconds = 60

// args returns the arguments of the controller.
func args(o Options) []any {
	out := []any{
		"packages", "controller",
		"--install-crds=false",
		"--system-namespace=" + o.Namespace,
		"--packages-dir=" + workDir + "/packages",
		"--metrics-bind-address=:8080",
		"--health-probe-bind-address=:8081",
		"--log-format=json",
	}
	if o.Webhook {
		out = append(out, "--webhook-bind-address=:9443", "--webhook-service="+o.Namespace+"/"+name)
	}
	for _, namespace := range o.Namespaces {
		out = append(out, "--namespaces="+namespace)
	}
	if o.PlatformVersion != "" {
		out = append(out, "--platform-version="+o.PlatformVersion)
	}
	return append(out, list(o.Args)...)
}

// ownFlags lists the flags that args sets, and flags that would need other rights.
func ownFlags() []string {
	return []string{
		"--install-crds", "--system-namespace", "--packages-dir", "--socket", "--metrics-bind-address", "--health-probe-bind-address",
		"--webhook-bind-address", "--webhook-service", "--webhook-url", "--protect", "--trusted-operator", "--namespaces", "--platform-version", "--leader-elect",
	}
}

func selector() map[string]any { return map[string]any{"app.kubernetes.io/name": name} }

func deployment(o Options) Object {
	meta := map[string]any{
		"labels":      labels(),
		"annotations": map[string]any{"kubectl.kubernetes.io/default-container": containerName},
	}
	for key, value := range o.Annotations {
		meta["annotations"].(map[string]any)[key] = value //nolint:forcetypeassert // made above
	}
	return Object{
		Body: map[string]any{
			"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata(o.Namespace, name),
			"spec": map[string]any{
				"replicas": int64(o.Replicas),
				"selector": map[string]any{"matchLabels": selector()},
				// If a new Pod doesn't become ready, the old one keeps running.
				"strategy": map[string]any{
					"type":          "RollingUpdate",
					"rollingUpdate": map[string]any{"maxSurge": int64(1), "maxUnavailable": int64(0)},
				},
				"template": map[string]any{"metadata": meta, "spec": pod(o)},
			},
		},
		Why: "One replica leads, and the others stand by.",
	}
}

const containerName = "controller"

func pod(o Options) map[string]any {
	volumes := []any{}
	for _, v := range mounts() {
		volumes = append(volumes, map[string]any{"name": v.name, "emptyDir": map[string]any{}})
	}
	spec := map[string]any{
		"serviceAccountName":            account,
		"terminationGracePeriodSeconds": int64(terminationSeconds),
		"nodeSelector":                  map[string]any{"kubernetes.io/os": "linux"},
		"securityContext":               podSecurity(o),
		"containers":                    []any{container(o)},
		"volumes":                       volumes,
	}
	if o.Replicas > 1 {
		// Pods of the previous version don't count. A full node doesn't keep a replica from starting.
		spec["topologySpreadConstraints"] = []any{map[string]any{
			"topologyKey": "kubernetes.io/hostname", "maxSkew": int64(1), "whenUnsatisfiable": "ScheduleAnyway",
			"labelSelector": map[string]any{"matchLabels": selector()}, "matchLabelKeys": []any{"pod-template-hash"},
		}}
	}
	if len(o.PullSecrets) > 0 {
		var secrets []any
		for _, s := range o.PullSecrets {
			secrets = append(secrets, map[string]any{"name": s})
		}
		spec["imagePullSecrets"] = secrets
	}
	return spec
}

func podSecurity(o Options) map[string]any {
	security := map[string]any{"runAsNonRoot": true, "seccompProfile": map[string]any{"type": "RuntimeDefault"}}
	if o.FixedUser {
		for _, key := range []string{"runAsUser", "runAsGroup", "fsGroup"} {
			security[key] = int64(unprivileged)
		}
	}
	return security
}

// disruptionBudget is only for several replicas. It wouldn't protect a single one.
func disruptionBudget(o Options) Object {
	return Object{
		Body: map[string]any{
			"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata(o.Namespace, name),
			"spec": map[string]any{
				"selector": map[string]any{"matchLabels": selector()}, "maxUnavailable": int64(1), "unhealthyPodEvictionPolicy": "AlwaysAllow",
			},
		},
		Why: "A drain of nodes evicts one replica at a time.",
	}
}

type mount struct{ name, path string }

func mounts() []mount {
	return []mount{{"work", workDir}, {"run", runDir}, {"tmp", temporaryDir}}
}

func container(o Options) map[string]any {
	var volumeMounts []any
	for _, v := range mounts() {
		volumeMounts = append(volumeMounts, map[string]any{"name": v.name, "mountPath": v.path})
	}
	ports := []any{port("metrics", metricsPort), port("health", healthPort)}
	if o.Webhook {
		ports = append(ports, port("webhook", webhookPort))
	}
	return map[string]any{
		"name": containerName, "image": o.Image, "args": args(o),
		"env": []any{
			field(controller.PodVariable, "metadata.name"),
			variable("HOME", workDir),
			variable("XDG_CACHE_HOME", workDir+"/cache"),
			// The directory of the debug socket. Commands that query it run in this container.
			variable("XDG_RUNTIME_DIR", runDir),
			variable("TMPDIR", temporaryDir),
		},
		"ports":          ports,
		"livenessProbe":  probe("/healthz", 20),
		"readinessProbe": probe("/readyz", 5),
		"resources":      resources(o),
		"securityContext": map[string]any{
			"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
			"capabilities": map[string]any{"drop": []any{"ALL"}},
		},
		"volumeMounts": volumeMounts,
	}
}

func variable(name, value string) map[string]any { return map[string]any{"name": name, "value": value} }

func field(name, path string) map[string]any {
	return map[string]any{"name": name, "valueFrom": map[string]any{"fieldRef": map[string]any{"fieldPath": path}}}
}

func port(name string, number int64) map[string]any {
	return map[string]any{"name": name, "containerPort": number, "protocol": "TCP"}
}

func probe(path string, seconds int64) map[string]any {
	return map[string]any{
		"httpGet":       map[string]any{"path": path, "port": "health"},
		"periodSeconds": seconds, "timeoutSeconds": int64(3), "failureThreshold": int64(3),
	}
}

func resources(o Options) map[string]any {
	out := map[string]any{}
	for kind, of := range map[string]map[string]string{"requests": o.Requests, "limits": o.Limits} {
		if len(of) == 0 {
			continue
		}
		values := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(of)) {
			values[name] = of[name]
		}
		out[kind] = values
	}
	return out
}

// service returns a Service for the leading Pod. Only that Pod validates Applications and has
// their metrics.
func service(o Options) Object {
	ports := []any{servicePort("metrics", metricsPort)}
	if o.Webhook {
		ports = append(ports, servicePort("webhook", 443))
	}
	to := selector()
	to[controller.LeaderLabel] = "true"
	return Object{
		Body: map[string]any{
			"apiVersion": "v1", "kind": "Service", "metadata": metadata(o.Namespace, name),
			"spec": map[string]any{"type": "ClusterIP", "selector": to, "ports": ports},
		},
		Why: "Selects the leader's Pod, which the controller labels.",
	}
}

func servicePort(name string, number int64) map[string]any {
	return map[string]any{"name": name, "port": number, "targetPort": name, "protocol": "TCP"}
}
