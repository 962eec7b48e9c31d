// Package info prints versions and the list of charts. Its types define their JSON.
package info
