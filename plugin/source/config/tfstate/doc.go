// Package tfstate reads values from Terraform states of format 4.
//
// A state is read once, on its first use, without a lock. Errors never contain a value.
package tfstate
