// Package record prints the results of the state commands and of status. Its types define their JSON.
package record
