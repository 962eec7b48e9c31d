// Package outdated tells whether a Pod has another value of a ConfigMap or Secret than the live one. Runs, rollbacks and
// status ask it. It sends no requests.
//
// A container has the values from the time of its start. So the answer comes from the changes of each key (changes.go),
// and from the status of the Pod (pods.go). together.go chooses the workloads that restart without a flag, and count.go
// the template that leaves no outdated Pod.
package outdated
