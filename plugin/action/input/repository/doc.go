// Package repository finds the manifests and the environments of a directory, for init.
//
//	find.go      files → kustomizations, charts and helmfiles that no other one includes
//	layout.go    these → environments, and one entry for all variants of a manifest (variants.go)
//	verify.go    a layout → the part of it that builds
//	format.go    a layout → the text for a tazuna.yaml
package repository
