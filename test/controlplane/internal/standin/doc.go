// Package standin simulates the nodes of a cluster: their kubelets and Pods, without any container.
//
// Flow: Run registers Node objects, renews their Leases and watches the Pods bound to them. For
// each Pod, Next returns the current status and the time of the next check. A TLS server simulates
// the kubelet's endpoint for logs, exec, attach and port-forward. Claims of the storage class
// "standin" get a volume.
//
// By default a Pod is ready at once. Annotations under standin.tazuna.dev/ select another
// behaviour, called its fate; see Wish.
//
// Invariants:
//   - Next is a pure function of a Pod and two instants. Everything that waits,
//     writes or runs is outside of it.
//   - A Pod's object is removed only with its UID as a precondition.
//   - Local processes are started only where an annotation requests it. Each has
//     its own process group, which ends with the Pod or with this process.
package standin
