// Package kube groups the client of the API server, and what we know about Kubernetes and Helm. It knows no manifest,
// plan or record.
//
// # Packages below
//
//	cluster    the client, and the readers of Pods and logs
//	readiness  decides whether a live object is ready
//	rules      the user's rules for fields, order and waiting, and the values of --fail-on
//	helm       Helm's conventions, and the releases that Helm has stored
package kube
