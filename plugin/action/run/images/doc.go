// Package images finds the overrides of --image that are deployed, for --keep-images and --images-from, and those
// of --set, for --keep-set. It also finds the images that a rollback has removed.
//
//	read.go         a record → its history and its live images
//	deployed.go     these → the deployed override for each name
//	values.go       a history → the deployed value of each key of --set
//	choose.go       these and the flags → the images of a build, and the reasons to refuse it
//	inherit.go      the records and the build of a file → the overrides that new workloads get from other manifests
//	hidden.go       a kept override → the changed images of the files that it hides
//	moved.go        a live object of another manifest → the reason to refuse its new image
//	rolled_back.go  a history and a plan → the images that the plan restores after a rollback
//
// # Invariants
//
//   - An override counts only if all live containers that got one for its name have its image. Hooks and
//     finished Jobs leave no container, so there the last complete run decides.
//   - An unknown override is never replaced by the image in the files.
package images
