// Package openapi reads the OpenAPI v3 schemas of Kubernetes kinds. A [Schema] says how the server
// merges lists and maps, and which fields, types and defaults it has.
//
// A schema comes from the [Document] of a group version, or from a CustomResourceDefinition that the
// server doesn't have yet. Package cluster fetches and caches the documents.
package openapi
