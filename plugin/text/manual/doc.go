// Package manual has the addresses of the pages that messages and help texts point to. A user has
// the program without the repository, so a message never names a file of the repository.
package manual
