package sqlite

import (
	"strconv"
	"strings"
	"testing"
)

func constantFunction(n int) Function {
	return func(ctx *Context, _ *Args) { ctx.ResultInt64(int64(n)) }
}

// The functions fill many blocks, and each bucket has dozens of them.
func TestManyFunctions(t *testing.T) {
	c := openTemp(t)
	const count = 3000
	for i := range count {
		must(t, c.CreateFunction("F"+strconv.Itoa(i), 0, pure, constantFunction(i)))
	}
	for i := range count {
		wantRows(t, c, strconv.Itoa(i), "SELECT f"+strconv.Itoa(i)+"()")
	}
	wantRows(t, c, "0|1", "SELECT 'a' LIKE 'A', abs(-1)") // The connection had the first before, and the second is built in.
}

func TestOverloadedFunctions(t *testing.T) {
	c := openTemp(t)
	const calls = "SELECT f(), f(0), f(0, 0)"
	must(t, c.CreateFunction("f", 1, pure, constantFunction(1)))
	must(t, c.CreateFunction("f", -1, pure, constantFunction(2)))
	wantRows(t, c, "2|1|2", calls)
	must(t, c.CreateFunction("f", 1, pure, constantFunction(3)))
	wantRows(t, c, "2|3|2", calls)
	must(t, c.CreateFunction("like", 2, pure, constantFunction(4)))
	wantRows(t, c, "4|0", "SELECT 'a' LIKE 'A', 'a' LIKE 'A' ESCAPE '!'")
}

func TestFlagsOfFunctions(t *testing.T) {
	c := openTemp(t)
	for name, flags := range map[string]FunctionFlags{"f0": 0, "f1": DeterministicFunction, "f2": Innocuous, "f3": DirectOnly} {
		must(t, c.CreateFunction(name, 0, flags, constantFunction(0)))
		wantRows(t, c, strconv.Itoa(int(flags)), "SELECT flags FROM pragma_function_list WHERE name = '"+name+"'")
	}
	for _, name := range []string{"a\x00b", strings.Repeat("a", 256)} {
		if c.CreateFunction(name, 0, pure, constantFunction(0)) == nil {
			t.Errorf("a function with the name %q was created", name)
		}
	}
}
