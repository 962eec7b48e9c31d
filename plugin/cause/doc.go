// Package cause determines why a live object isn't ready. It reads the object's events, picks its
// worst Pod, and reads the events and the log of that Pod. apply and status both use it.
// FindFault and FindNewPod tell apply whether the Pods of a new revision keep failing.
//
// It only reads. A part that can't be read is named in the result. The texts don't contain values
// of the Secrets that the Pod uses. If one of them can't be read, the log is withheld.
package cause
