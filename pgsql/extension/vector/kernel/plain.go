//go:build !amd64 && !arm64

package kernel

// accelerated is false, so nothing calls the two functions that other processors have in assembly.
var accelerated = false

func sumBlocks(Measure, Format, *byte, *byte, int, *partials) { panic("kernel: no assembly") }

func selectChunks(*byte, *int8, int) int32 { panic("kernel: no assembly") }
