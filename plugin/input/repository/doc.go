// Package repository finds the kustomizations, charts and helmfiles in a directory, for init.
package repository
