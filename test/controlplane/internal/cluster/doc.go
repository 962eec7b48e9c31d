// Package cluster runs a whole Kubernetes control plane: etcd, kube-apiserver,
// kube-controller-manager, kube-scheduler and stand-in nodes. The four servers come from the packages
// linked, linkedetcd and external.
//
// Flow: Run locks the home, creates certificates and kubeconfigs, opens the control endpoint and
// starts the parts one after another. Then it waits until its context ends or a part fails.
//
// Invariants:
//   - Everything listens on loopback only.
//   - Parts stop in the reverse order of their start, each within a time limit, so a stopping
//     control plane can't hang.
package cluster
