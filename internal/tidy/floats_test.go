package tidy

import (
	"go/ast"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// computing returns the deterministic rooms whose floating-point results can reach a file. The
// planner's are estimates, which are used before the log.
func computing(t *testing.T) map[string][]*file {
	rooms := deterministic(load(t))
	for room := range rooms {
		if planning.MatchString(room) {
			delete(rooms, room)
		}
	}
	return rooms
}

// exactMath are the functions of package math whose results IEEE 754 defines to the last bit.
var exactMath = strings.Fields(`Abs Ceil Copysign FMA Float32bits Float32frombits Float64bits Float64frombits Floor Frexp Inf IsInf IsNaN
	Ldexp Max Min Mod Modf NaN Nextafter Nextafter32 Pow10 Remainder Round RoundToEven Signbit Sqrt Trunc`)

// exact begins the comment that says why another function's result is the same on all processors.
const exact = "// exact: "

func TestOnlyExactMath(t *testing.T) {
	for _, files := range computing(t) {
		for _, f := range files {
			said := f.linesWith(exact)
			ast.Inspect(f.ast, func(n ast.Node) bool {
				s, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				at := f.set.Position(s.Pos())
				if x, ok := s.X.(*ast.Ident); ok && x.Name == "math" && isMathFunction(s.Sel.Name) && !slices.Contains(exactMath, s.Sel.Name) && !said[at.Line] {
					t.Errorf("%s: math.%s differs between processors: use pgsql/types/elementary", at, s.Sel.Name)
				}
				return true
			})
		}
	}
}

// isMathFunction tells the functions of package math from its constants.
func isMathFunction(name string) bool {
	limit := len(name) > 3 && (strings.HasPrefix(name, "Max") || strings.HasPrefix(name, "Min") || strings.HasPrefix(name, "Smallest"))
	return !limit && !slices.Contains(strings.Fields("E Pi Phi Sqrt2 SqrtE SqrtPi SqrtPhi Ln2 Log2E Ln10 Log10E"), name)
}

// TestNothingIsFused has the compiler name each place where it makes one instruction of a product and a
// sum for arm64. It does so for amd64 only with GOAMD64=v3, and the results differ in the last bit.
func TestNothingIsFused(t *testing.T) {
	const control = "polyreme/internal/tidy/testdata/fused"
	// SQLite is the largest part of this build, and only its declarations are needed, so the compiler does not optimize it.
	args := []string{"build", "-gcflags=modernc.org/...=-dwarf=false -N -l", "-gcflags=-dwarf=false -d=fmahash=vy", control}
	for room := range computing(t) {
		args = append(args, "polyreme/"+room)
	}
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Env = root(t), append(os.Environ(), "GOARCH=arm64", "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	found := false
	for line := range strings.Lines(string(out)) {
		place, fused := strings.CutPrefix(line, "fmahash triggered ")
		if strings.Contains(place, "testdata/fused") {
			found = found || fused
		} else if fused {
			t.Errorf("%s: a product is fused with a sum: round it with float64(x*y)", place[:strings.LastIndex(place, " ")])
		}
	}
	if !found {
		t.Errorf("the compiler does not name the place in %s any more:\n%s", control, out)
	}
}
