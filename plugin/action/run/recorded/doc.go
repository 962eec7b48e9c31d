// Package recorded decides what a run without files deploys: the recorded objects, with other images.
//
//	record and history ─► the revision to continue, or why the run needs the files     base.go
//	--image ─► the overrides of the new revision                                       overrides.go
//	                   └─► the workloads to write, and the rule that guards them       release.go
//
// It sends no request. Package run reads the inputs, and plans the workloads like files.
package recorded
