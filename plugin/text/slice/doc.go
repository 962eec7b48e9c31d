// Package slice selects items of a slice. Unlike slices.DeleteFunc, its functions leave their input unchanged.
package slice
