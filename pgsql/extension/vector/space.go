package vector

import (
	"math"

	"polyreme/pgsql/extension/vector/kernel"
)

// space is what the codes need to know of a type.
type space interface {
	// coordinates returns the length of what direction gives for so many dimensions. It is a multiple of kernel.Chunk.
	coordinates(dims int) int
	// direction returns the length of a stored value, and a vector of the length 1 that makes about the same angles with those
	// of other values. For the length 0 that has only zeros.
	direction(v []byte) ([]float32, float64)
	// variance is that of an estimated cosine at a right angle, times the number of coordinates.
	variance() float64

	// foldedDims returns the length of what fold gives for so many dimensions.
	foldedDims(dims int) int
	// fold returns the elements of a vector whose L1 distance from those of other values is not greater than that of the values.
	fold(v []byte) []float32
}

// coordinatesMin gives short vectors more signs than they have dimensions, since the error falls with the number of signs.
const coordinatesMin = 2 * kernel.Chunk

func (dense) coordinates(dims int) int {
	return max((dims+kernel.Chunk-1)/kernel.Chunk*kernel.Chunk, coordinatesMin)
}

func (d dense) direction(v []byte) ([]float32, float64) {
	padded := make([]float32, d.coordinates(d.dims(v)))
	elements := padded[:copy(padded, d.elements(v))]
	length := norm(elements)
	normalized(elements)
	return padded, length
}

func (dense) variance() float64 { return math.Pi/2 - 1 }

func (dense) foldedDims(dims int) int { return dims }

func (d dense) fold(v []byte) []float32 { return d.elements(v) }

// sparseSpace is the space of sparsevec, whose dimensions are far too many for a code.
type sparseSpace struct{}

const (
	sparseCoordinates = 4 * kernel.Chunk
	// sparseCopies is to how many coordinates each element is added, with signs that look random.
	sparseCopies  = 16
	sparseFoldMax = 480
)

func (sparseSpace) coordinates(int) int { return sparseCoordinates }

// direction is a sparse Johnson-Lindenstrauss projection (Kane and Nelson, 2014).
func (sparseSpace) direction(v []byte) ([]float32, float64) {
	const share = sparseCoordinates / sparseCopies
	projected, length := make([]float32, sparseCoordinates), sparse(v).norm()
	for _, e := range sparse(v).entries() {
		x := float32(float64(e.value) / length)
		for n := range sparseCopies {
			if lot := scramble(uint64(e.index)*sparseCopies + uint64(n)); lot>>63 == 0 {
				projected[n*share+int(lot%share)] += x
			} else {
				projected[n*share+int(lot%share)] -= x
			}
		}
	}
	return normalized(projected), length
}

// variance has that of the projection besides that of the signs.
func (sparseSpace) variance() float64 { return math.Pi / 2 }

func (sparseSpace) foldedDims(dims int) int { return min(dims, sparseFoldMax) }

func (s sparseSpace) fold(v []byte) []float32 {
	return sparse(v).folded(s.foldedDims(sparse(v).dims()))
}
