package effects

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

const httpPort = "ports: [{name: http, containerPort: 8080}]"

// linkExample has two ends that share a word. The accident changes it in one end, and the harmless neighbour in both.
type linkExample struct{ source, target string }

func listLinkExamples() []linkExample {
	const secret, config, service = "Secret old data: {k: dg==}", "ConfigMap old data: {k: v}", "Service old spec: {ports: [{port: 443}]}"
	const server, selectsOld, selectsWeb = "{service: {namespace: 'n', name: old}}", "{matchLabels: {app: old}}", "{matchLabels: {app: web}}"
	inPod := func(text string) string { return web("Deployment", "", text) }
	inVolume := func(text string) string { return inPod("volumes: [{name: v, " + text + "}]") }
	inContainer := func(text string) string { return web("Deployment", text, "") }
	labeled, listening := strings.Replace(inPod(""), "app: web", "app: old", 1), inContainer("ports: [{name: old, containerPort: 8080}]")
	return []linkExample{
		{inPod("serviceAccountName: old"), "ServiceAccount old"},
		{inPod("imagePullSecrets: [{name: old}]"), secret},
		{inVolume("configMap: {name: old}"), config},
		{inVolume("secret: {secretName: old}"), secret},
		{inVolume("persistentVolumeClaim: {claimName: old}"), "PersistentVolumeClaim old"},
		{inVolume("projected: {sources: [{configMap: {name: old}}]}"), config},
		{inVolume("projected: {sources: [{secret: {name: old}}]}"), secret},
		{inVolume("csi: {nodePublishSecretRef: {name: old}}"), secret},
		{inContainer("envFrom: [{configMapRef: {name: old}}]"), config},
		{inContainer("envFrom: [{secretRef: {name: old}}]"), secret},
		{inContainer("env: [{name: A, valueFrom: {configMapKeyRef: {name: c, key: old}}}]"), "ConfigMap c data: {old: v}"},
		{inContainer("env: [{name: A, valueFrom: {secretKeyRef: {name: old, key: k}}}]"), secret},
		{inPod("priorityClassName: old"), "PriorityClass old"},
		{inPod("runtimeClassName: old"), "RuntimeClass old"},
		{inPod("resourceClaims: [{name: gpu, resourceClaimName: old}]"), "ResourceClaim old"},
		{inPod("resourceClaims: [{name: gpu, resourceClaimTemplateName: old}]"), "ResourceClaimTemplate old"},
		{"ServiceAccount a imagePullSecrets: [{name: old}]", secret},
		{"PersistentVolumeClaim c spec: {storageClassName: old}", "StorageClass old"},
		{"StatefulSet s spec: {volumeClaimTemplates: [{spec: {storageClassName: old}}]}", "StorageClass old"},
		{"PersistentVolumeClaim c spec: {volumeAttributesClassName: old}", "VolumeAttributesClass old"},
		{"StatefulSet s spec: {volumeClaimTemplates: [{spec: {volumeAttributesClassName: old}}]}", "VolumeAttributesClass old"},
		{"Rollout r spec: {strategy: {blueGreen: {activeService: old}}}", service},
		{"Rollout r spec: {strategy: {blueGreen: {previewService: old}}}", service},
		{"Rollout r spec: {strategy: {canary: {stableService: old}}}", service},
		{"Rollout r spec: {strategy: {canary: {canaryService: old}}}", service},
		{"Rollout r spec: {workloadRef: {apiVersion: apps/v1, kind: Deployment, name: old}}", "Deployment old spec: {}"},
		{"StatefulSet s spec: {serviceName: old}", service},
		{"Service s spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}", inContainer(httpPort)},
		{"Ingress i spec: {rules: [{http: {paths: [{backend: {service: {name: s, port: {name: old}}}}]}}]}", "Service s spec: {ports: [{name: old, port: 80}]}"},
		{"Ingress i spec: {defaultBackend: {service: {name: old, port: {number: 443}}}}", service},
		{"Ingress i spec: {tls: [{secretName: old}]}", secret},
		{"Ingress i spec: {ingressClassName: old}", "IngressClass old"},
		{"Gateway g spec: {listeners: [{tls: {certificateRefs: [{name: old}]}}]}", secret},
		{"ListenerSet l meta: {namespace: other}, spec: {listeners: [{tls: {certificateRefs: [{namespace: 'n', name: old}]}}]}", secret},
		{"Gateway g spec: {gatewayClassName: old}", "GatewayClass old"},
		{"HTTPRoute r spec: {rules: [{backendRefs: [{name: s, port: 8080}]}]}", "Service s spec: {ports: [{port: 8080}]}"},
		{"GRPCRoute r meta: {namespace: other}, spec: {parentRefs: [{namespace: 'n', name: g, sectionName: old}]}", "Gateway g spec: {listeners: [{name: old}]}"},
		{"MutatingWebhookConfiguration w webhooks: [{clientConfig: " + server + "}]", service},
		{"APIService a spec: " + server, service},
		{"CustomResourceDefinition d spec: {conversion: {webhook: {clientConfig: " + server + "}}}", service},
		{"HorizontalPodAutoscaler h spec: {scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: old}}", "StatefulSet old spec: {}"},
		{"VerticalPodAutoscaler v spec: {targetRef: {apiVersion: apps/v1, kind: StatefulSet, name: old}}", "StatefulSet old spec: {}"},
		{"PodDisruptionBudget b spec: {selector: " + selectsOld + "}", labeled},
		{"NetworkPolicy p spec: {podSelector: " + selectsOld + "}", labeled},
		{"NetworkPolicy p spec: {podSelector: {}, ingress: [{ports: [{port: 8080}]}]}", listening},
		{"NetworkPolicy p spec: {podSelector: {}, ingress: [{from: [{podSelector: " + selectsOld + "}]}]}", labeled},
		{"ServiceMonitor m meta: {namespace: other}, spec: {namespaceSelector: {any: true}, selector: " + selectsOld + "}", "Service s meta: {labels: {app: old}}, spec: {type: NodePort}"},
		{"ServiceMonitor m spec: {selector: " + selectsWeb + ", endpoints: [{port: old}]}", "Service s meta: {labels: {app: web}}, spec: {ports: [{name: old}]}"},
		{"PodMonitor m spec: {selector: " + selectsOld + "}", labeled},
		{"PodMonitor m spec: {selector: " + selectsWeb + ", podMetricsEndpoints: [{port: old}]}", listening},
		{"RoleBinding b roleRef: {kind: Role, name: old}", "Role old"},
		{"ClusterRoleBinding b roleRef: {kind: ClusterRole, name: old}", "ClusterRole old"},
		{"ClusterRoleBinding b subjects: [{kind: ServiceAccount, namespace: 'n', name: old}]", "ServiceAccount old"},
	}
}

func TestEachRowHasAnAccidentAndAHarmlessNeighbour(t *testing.T) {
	rename, covered := strings.NewReplacer("old", "next", "8080", "9090").Replace, sets.New[*links.Row]()
	for _, e := range listLinkExamples() {
		source, both := parse(t, e.source)[0], e.source+"\n"+e.target
		for _, l := range links.Find(source.Ref(), source.Body) {
			covered.Insert(l.Row)
		}
		ofSource, ofTarget := texts(e.source, rename(e.source)), texts(e.target, rename(e.target))
		warned := texts(plan.EffectObject(source.Ref()).String())
		for name, s := range map[string]scenario{
			"the target changes":    {files: both, edits: ofTarget, want: warned},
			"the source changes":    {files: both, edits: ofSource, want: warned},
			"the source is foreign": {files: e.target, edits: ofTarget, others: e.source, want: warned},
			"only files are known":  {files: both, edits: ofTarget, comparesFiles: true, want: warned},
			"both change":           {files: both, edits: slices.Concat(ofSource, ofTarget)},
			"both are deleted":      {files: both, edits: texts(both, "")},
			"the link was dead":     {files: e.target, edits: texts(e.target, ""), others: rename(strings.ReplaceAll(e.source, "app: web", "app: old"))},
		} {
			found, _ := s.find(t)
			var got []string
			for _, effect := range found {
				if effect.Severity == plan.SeverityWarning {
					got = append(got, effect.Object.String())
				}
			}
			assert.Equal(t, s.want, got, "%s: %s", name, e.source)
		}
	}
	for _, row := range links.Rows() { // TestBrokenLinks has the probes, whose two ends are one object
		assert.True(t, covered.Has(row) || len(row.To) == 0, "%v %s has no example", row.From, row.Path)
	}
}

func TestBrokenLinks(t *testing.T) {
	const ingress = "Ingress i spec: {tls: [{secretName: tls}], defaultBackend: {service: {name: s, port: {number: 80}}}}\n"
	const service = "Service s spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}\n"
	deployment, site := web("Deployment", httpPort+", livenessProbe: {httpGet: {port: http}}", ""), ingress+service+"Secret tls\n"
	user, otherSecret := web("Deployment", "", "serviceAccountName: a")+"ServiceAccount a\n", texts("secretName: tls", "secretName: next")
	rights, powerless := grant("a", "get", "pods"), "info Deployment n/web loses all its permissions: ServiceAccount "
	checkScenarios(t, "broken-link", map[string]scenario{
		"deleted":             {files: site, edits: texts(service, ""), want: texts("warning Ingress n/i loses its default backend: Service s is deleted")},
		"other port":          {files: site, edits: texts("port: 80", "port: 81"), want: texts("warning Ingress n/i loses its default backend: Service s has no port 80")},
		"misspelt":            {files: site, edits: otherSecret, want: texts("warning Ingress n/i loses its certificate: neither the cluster nor the plan has Secret next")},
		"in the cluster":      {files: site, edits: otherSecret, others: "Secret next"},
		"by a hook":           {files: site, edits: otherSecret, hooks: "Secret next"},
		"by cert-manager":     {files: site, edits: otherSecret, added: "Certificate c spec: {secretName: next}"},
		"by an annotation":    {files: site, edits: append(otherSecret, "i spec", "i meta: {annotations: {cert-manager.io/issuer: a}}, spec")},
		"additional link":     {files: site, edits: texts("tls: [", "tls: [{secretName: next}, ")},
		"optional":            {files: "Secret s", edits: texts("Secret s", ""), others: web("Deployment", "envFrom: [{secretRef: {name: s, optional: true}}]", ""), want: texts("info Deployment n/web loses variables: Secret s is deleted")},
		"probe":               {files: deployment, edits: texts("name: http", "name: web"), want: texts("warning Deployment n/web loses the port of a probe: container c has no port http")},
		"probe follows":       {files: deployment, edits: texts(": http", ": web")},
		"undeclared ports":    {files: service + web("Deployment", httpPort, ""), edits: texts(httpPort, "")},
		"port in an argument": {files: service + deployment, edits: texts("targetPort: 8080", "targetPort: 81", "ports: [{name", "args: ['--listen=:81'], ports: [{name")},
		"no replicas":         {files: deployment, edits: texts("replicas: 2", "replicas: 0"), others: "PodMonitor m spec: {selector: {matchLabels: {app: web}}}"},
		"forbidden":           {files: service + "Secret tls", edits: texts(service, "", "Secret tls", ""), forbidden: "Ingress", want: texts("not-checked Service n/s is not checked for broken links: you may not list Ingresses")},
		"binding is deleted":  {files: user + rights, edits: texts(rights, ""), want: texts(powerless + "a will have none")},
		"account is dropped":  {files: user + rights, edits: texts("serviceAccountName: a", ""), want: texts(powerless + "default will have none")},
		"binding is renamed":  {files: user + rights, edits: texts("RoleBinding b", "RoleBinding c")},
		"rights from others":  {files: user + rights, edits: texts(rights, ""), others: strings.NewReplacer(" r ", " q ", " r}", " q}", " b ", " c ").Replace(rights)},
	})
}

func TestFilesMayMoveToAnObjectThatTheyAlreadyReliedOn(t *testing.T) {
	const own = "{name: A, valueFrom: {secretKeyRef: {name: own, key: k}}}"
	const outside = "{name: B, valueFrom: {secretKeyRef: {name: vault, key: b}}}"
	const secret = "Secret own data: {k: dg==}\n"
	move := func(files string, want ...string) scenario {
		return scenario{files: secret + files, edits: texts("name: own", "name: vault"), comparesFiles: true, want: want}
	}
	user := web("Deployment", "env: ["+own+"]", "")
	const missing = "warning Deployment n/web loses a variable: the files have no Secret vault"
	checkScenarios(t, "broken-link", map[string]scenario{
		"the same workload":    move(web("Deployment", "env: ["+own+", "+outside+"]", "")),
		"another object":       move(user + "Ingress i spec: {tls: [{secretName: vault}]}"),
		"unknown before":       move(user, missing),
		"in another namespace": move(user+"Ingress i meta: {namespace: other}, spec: {tls: [{secretName: vault}]}", missing),
		"optional before":      move(web("Deployment", "env: ["+own+"], envFrom: [{secretRef: {name: vault, optional: true}}]", ""), missing),
	})
}

func TestPolicyMayAllowTheOldAndTheNewPort(t *testing.T) {
	const named, unnamed = "{name: http, containerPort: 8080}", "{containerPort: 8080}"
	const peers, otherPeers = "from: [{ipBlock: {cidr: 10.0.0.0/8}}]", "from: [{ipBlock: {cidr: 10.1.0.0/16}}]"
	const lost = "warning NetworkPolicy n/p loses an allowed port: no selected Pod declares port 8080"
	files := func(port string) string {
		return web("Deployment", "ports: ["+port+", {name: metrics, containerPort: 9100}]", "") +
			"NetworkPolicy p spec: {podSelector: {}, ingress: [{" + peers + ", ports: [{port: 9100}, {port: 8080}]}]}"
	}
	move := func(port, addition string, want ...string) scenario {
		edits := texts("containerPort: 8080", "containerPort: 9000", "{port: 8080}", "{port: 8080}"+addition)
		return scenario{files: files(port), edits: edits, want: want}
	}
	checkScenarios(t, "broken-link", map[string]scenario{
		"by number":          move(named, ", {port: 9000}"),
		"by name":            move(named, ", {port: http}"),
		"by range":           move(named, ", {port: 8900, endPort: 9050}"),
		"without a name":     move(unnamed, ", {port: 9000}"),
		"in a second rule":   move(named, "]}, {"+peers+", ports: [{port: 9000}"),
		"for all peers":      move(named, "]}, {ports: [{port: 9000}"),
		"for other peers":    move(named, "]}, {"+otherPeers+", ports: [{port: 9000}", lost),
		"forgotten":          move(named, "", lost),
		"forgotten, unnamed": move(unnamed, "", lost),
		"another port":       move(named, ", {port: 9001}", lost),
		"another protocol":   move(named, ", {port: 9000, protocol: UDP}", lost),
		"only removed":       {files: files(named), edits: texts(named+", ", "")},
		"only a further port is allowed": {
			files: files(named),
			edits: texts("containerPort: 8080", "containerPort: 9000}, {containerPort: 9200", "{port: 8080}", "{port: 8080}, {port: 9200}"),
			want:  texts(lost),
		},
	})
}

func TestCertManagerProvidesTheCertificateOfAListenerSet(t *testing.T) {
	checkScenarios(t, "broken-link", map[string]scenario{"renamed": {
		files: "Secret old\nListenerSet l meta: {annotations: {cert-manager.io/issuer: a}}, spec: {listeners: [{tls: {certificateRefs: [{name: old}]}}]}",
		edits: texts("name: old", "name: next"),
	}})
}

func TestFailOnStopsIfALinkIsNotChecked(t *testing.T) {
	files := web("Deployment", "", "resourceClaims: [{name: gpu, resourceClaimTemplateName: old}], runtimeClassName: old")
	for name, c := range map[string]scenario{
		"denied":                 {forbidden: "ResourceClaimTemplate"},
		"failed":                 {failing: "ResourceClaimTemplate"},
		"another kind is denied": {forbidden: "RuntimeClass"},
	} {
		c.files = files
		c.edits = texts("old", "next")
		found, _ := c.find(t)
		assert.Equal(t, 1, plan.Findings(found).Count("broken-link"), name)
		assert.True(t, isRefused(t, "broken-link", found), name)
	}
}

func TestChangesWaitForARefusedEnd(t *testing.T) {
	const service = "Service s spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}\n"
	files := service + web("Deployment", httpPort, "")
	for name, c := range map[string]struct {
		edits                 []string
		refused, others, held string
	}{
		"the selector":          {edits: texts("app: web", "app: v2"), refused: "Deployment", held: "Service"},
		"a port":                {edits: texts("http", "web"), refused: "Deployment", held: "Service"},
		"the source is refused": {edits: texts("app: web", "app: v2"), refused: "Service", held: "Deployment"},
		"other Pods match":      {edits: texts("app: web", "role: leader"), refused: "Deployment", others: webPod(httpPort, "")},
		"an unrelated change":   {edits: texts("port: 80", "port: 81", "web-1", "web-2"), refused: "Deployment"},
		"it breaks anyway":      {edits: texts("selector: {app: web", "selector: {app: wbe", "web-1", "web-2"), refused: "Deployment"},
	} {
		p := planner.Against(parse(t, strings.NewReplacer(c.edits...).Replace(files)), parse(t, files), nil, nil)
		p.Objects[slices.IndexFunc(p.Objects, func(o *plan.Object) bool { return o.Ref.Kind == c.refused })].SetOp(plan.OpBlocked, "")
		stub, held := &stubCluster{objects: parse(t, files+c.others)}, []string{}
		holds, err := Finder{Cluster: stub, Pods: pods.NewReader(stub)}.FindHeldBack(t.Context(), p)
		require.NoError(t, err)
		for o, hold := range holds {
			held = append(held, o.Ref.Kind)
			assert.Contains(t, hold.Reason, "held back until "+c.refused, name)
		}
		assert.Equal(t, c.held, strings.Join(held, ","), name)
	}
}
