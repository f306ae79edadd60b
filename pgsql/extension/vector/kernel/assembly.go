//go:build amd64 || arm64

package kernel

import (
	"runtime"

	"golang.org/x/sys/cpu"
)

// accelerated tells that the processor runs the assembly. All that have AVX2 have F16C, too.
var accelerated = runtime.GOARCH == "arm64" || cpu.X86.HasAVX2

// sumBlocks is sumLanes for so many bytes. They are whole blocks of one element for each lane, and at least one block.
//
//go:noescape
func sumBlocks(m Measure, f Format, a, b *byte, bytes int, p *partials)

// selectChunks is selectEach for at least one chunk.
//
//go:noescape
func selectChunks(bits *byte, weights *int8, chunks int) int32
