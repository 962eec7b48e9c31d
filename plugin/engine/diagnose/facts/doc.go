// Package facts has the findings of status and state drift, as plain data. The packages that
// read the cluster fill them in, and the printers show them. Their JSON is that of -o.
package facts
