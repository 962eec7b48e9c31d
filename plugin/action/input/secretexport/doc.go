// Package secretexport copies live Secrets into 1Password, and writes the files that generate them
// again. It never overwrites an item or a file with other content.
package secretexport
