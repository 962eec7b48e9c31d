// Package warnings finds trouble in objects that count as ready: recent restarts and evictions, failing Jobs of a CronJob,
// broken links, stopped workloads, autoscalers that can't scale, and owned objects that fail. Each has a file, and a
// line in search.runChecks.
//
// Invariants:
//
//   - A healthy application gets no warning, also if its files or its autoscaler scale it to zero.
//   - The search reads linked Secrets and ConfigMaps by name, and Pods by selector. It lists other kinds at most once
//     for each namespace. Only a finding costs further requests.
//   - A failed read is never a finding. The result names the kinds that it couldn't read.
//   - All texts are masked.
package warnings
