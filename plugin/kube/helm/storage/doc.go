// Package storage reads the releases that Helm has installed, from its Secrets or ConfigMaps. Its
// only write makes Helm no longer list a release.
package storage
