// Package fused has what TestNothingIsFused must find.
package fused

// Fused is one instruction on arm64.
func Fused(x, y, z float64) float64 { return x*y + z }
