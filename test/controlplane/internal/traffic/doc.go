// Package traffic records the requests to an API server and injects faults.
//
// Flow: Gate.Listen tracks the connections, and Gate.Wrap wraps the server's handler chain. The
// gate identifies the sender of each request, parses and records the request, applies the latency
// and checks the rules. Then it passes the request on, responds itself, or cuts the connection.
//
// Invariants:
//   - Requests of the control plane's own components are recorded but never
//     delayed or disturbed, unless a rule names their user agent: a test that
//     breaks "every patch" must not break the cluster.
//   - The recorder holds a bounded number of requests and counts the dropped ones.
//   - With no rule and no latency the cost of a request is one parse and one
//     short critical section.
package traffic
