package cluster

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

const (
	serviceRange   = "10.96.0.0/16"
	serviceAddress = "10.96.0.1"
)

// The managers' clients aren't throttled, since tests wait for the managers.
const managerQPS = "--kube-api-qps=2000"

const managerBurst = "--kube-api-burst=4000"

func apiServerFlags(opts Options, store *pki.Store, ports home.Ports) []string {
	servingCert, servingKey := store.APIServer()
	kubeletCert, kubeletKey := store.ToKubelet()
	flags := []string{
		"--etcd-servers=http://127.0.0.1:" + strconv.Itoa(ports.EtcdClient),
		"--bind-address=127.0.0.1",
		"--advertise-address=127.0.0.1",
		"--secure-port=" + strconv.Itoa(ports.API),
		// An Endpoints object may not hold a loopback address.
		"--endpoint-reconciler-type=none",
		"--tls-cert-file=" + servingCert,
		"--tls-private-key-file=" + servingKey,
		"--client-ca-file=" + store.AuthorityCert(),
		"--kubelet-client-certificate=" + kubeletCert,
		"--kubelet-client-key=" + kubeletKey,
		"--kubelet-certificate-authority=" + store.AuthorityCert(),
		"--kubelet-preferred-address-types=InternalIP",
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file=" + store.ServiceAccountKey(),
		"--service-account-signing-key-file=" + store.ServiceAccountKey(),
		"--service-cluster-ip-range=" + serviceRange,
		"--authorization-mode=Node,RBAC",
		"--allow-privileged=true",
		"--profiling=false",
	}
	if opts.WithoutControllers {
		// The plugin needs the default service account, which only a controller creates.
		flags = append(flags, "--disable-admission-plugins=ServiceAccount")
	}
	return overrideFlags(flags, opts.APIServerFlags)
}

// overrideFlags appends the given flags and drops defaults with the same name. Otherwise list flags
// would have both values.
func overrideFlags(flags, overrides []string) []string {
	replaced := map[string]bool{}
	for _, flag := range overrides {
		replaced[flagName(flag)] = true
	}
	// This flag is a list of the default and the given values.
	delete(replaced, "disable-admission-plugins")

	kept := slices.DeleteFunc(flags, func(flag string) bool { return replaced[flagName(flag)] })
	for _, flag := range overrides {
		kept = append(kept, "--"+strings.TrimLeft(flag, "-"))
	}
	return kept
}

func flagName(flag string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	return name
}

func controllerManagerFlags(opts Options, store *pki.Store) []string {
	return []string{
		"--kubeconfig=" + opts.Home.ComponentKubeconfig(traffic.ControllerManager),
		// No listener: several instances would need the same port.
		"--secure-port=0",
		"--leader-elect=false",
		// The manager's certificate has all permissions. So it needn't wait for roles, or for a
		// service account for each controller.
		"--use-service-account-credentials=false",
		"--service-account-private-key-file=" + store.ServiceAccountKey(),
		"--root-ca-file=" + store.AuthorityCert(),
		"--cluster-signing-cert-file=" + store.AuthorityCert(),
		"--cluster-signing-key-file=" + store.AuthorityKey(),
		"--controllers=*,-node-ipam-controller",
		managerQPS, managerBurst,
	}
}

func schedulerFlags(opts Options) []string {
	return []string{
		"--kubeconfig=" + opts.Home.ComponentKubeconfig(traffic.Scheduler),
		"--secure-port=0",
		"--leader-elect=false",
		managerQPS, managerBurst,
	}
}
