// Package wording has the parts of messages that all commands share: a number with its noun,
// short lists, short hashes, and suggestions for a misspelt word.
package wording
