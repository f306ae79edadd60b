#include "textflag.h"

// Go's assembler lacks most of NEON's arithmetic. These macros encode it, and take the numbers of registers, the result first.
#define OP(code, d, n, m) WORD $(code | m<<16 | n<<5 | d)

#define FADD4(d, n, m) OP(0x4e20d400, d, n, m)
#define FSUB4(d, n, m) OP(0x4ea0d400, d, n, m)
#define FMUL4(d, n, m) OP(0x6e20dc00, d, n, m)
#define FABD4(d, n, m) OP(0x6ea0d400, d, n, m)
#define EOR16(d, n, m) OP(0x6e201c00, d, n, m)
#define REV32B(d, n)   OP(0x6e200800, d, n, 0)
#define REV16B(d, n)   OP(0x4e201800, d, n, 0)
#define CMGE4(d, n)    OP(0x6ea08800, d, n, 0) // with zero
#define CMGE8(d, n)    OP(0x6e608800, d, n, 0)
#define USHR4(d, n)    OP(0x6f3f0400, d, n, 0) // by one bit
#define USHR8(d, n)    OP(0x6f1f0400, d, n, 0)
#define FCVTL(d, n)    OP(0x0e217800, d, n, 0)
#define FCVTL2(d, n)   OP(0x4e217800, d, n, 0)
#define SADALP8(d, n)  OP(0x4e206800, d, n, 0)
#define SADALP4(d, n)  OP(0x4e606800, d, n, 0)

// The loops of sumBlocks have the sums in V0 to V11, a block of a in V16 to V19, and one of b in V20 to V23.
// As in kernel_amd64.s, a load gives the negated numbers.

#define NEGATED(v, REVERSE, COMPARE, SHIFT) \
	REVERSE(v, v); \
	COMPARE(31, v); \
	SHIFT(31, 31); \
	EOR16(v, v, 31)

#define SINGLE(v) NEGATED(v, REV32B, CMGE4, USHR4)

#define SINGLES \
	VLD1.P 64(R2), [V16.B16, V17.B16, V18.B16, V19.B16]; \
	VLD1.P 64(R3), [V20.B16, V21.B16, V22.B16, V23.B16]; \
	SINGLE(16); SINGLE(17); SINGLE(18); SINGLE(19); \
	SINGLE(20); SINGLE(21); SINGLE(22); SINGLE(23)

#define HALF(v, low, high) \
	NEGATED(v, REV16B, CMGE8, USHR8); \
	FCVTL(low, v); \
	FCVTL2(high, v)

#define HALVES \
	VLD1.P 32(R2), [V24.B16, V25.B16]; \
	VLD1.P 32(R3), [V26.B16, V27.B16]; \
	HALF(24, 16, 17); HALF(25, 18, 19); \
	HALF(26, 20, 21); HALF(27, 22, 23)

// Each measure takes four elements of a and of b, and the registers of their three sums.
#define PRODUCTS(a, b, first, second, third) FMUL4(31, a, b); FADD4(first, first, 31)
#define SQUARES(a, b, first, second, third) FSUB4(a, a, b); PRODUCTS(a, a, first, 0, 0)
#define DIFFERENCES(a, b, first, second, third) FABD4(31, a, b); FADD4(first, first, 31)
#define ANGLES(a, b, first, second, third) PRODUCTS(a, b, first, 0, 0); PRODUCTS(a, a, second, 0, 0); PRODUCTS(b, b, third, 0, 0)

// LOOP runs a measure up to the end of a, if R0 has its number. Else it goes on at next.
#define LOOP(number, LOAD, MEASURE, again, next) \
	CMP number, R0; \
	BNE next; \
again: \
	LOAD; \
	MEASURE(16, 20, 0, 4, 8); \
	MEASURE(17, 21, 1, 5, 9); \
	MEASURE(18, 22, 2, 6, 10); \
	MEASURE(19, 23, 3, 7, 11); \
	CMP R4, R2; \
	BLO again; \
	B   done; \
next:

// func sumBlocks(m Measure, f Format, a, b *byte, bytes int, p *partials)
TEXT ·sumBlocks(SB), NOSPLIT, $0-40
	MOVBU m+0(FP), R0
	MOVBU f+1(FP), R1
	MOVD  a+8(FP), R2
	MOVD  b+16(FP), R3
	MOVD  bytes+24(FP), R4
	MOVD  p+32(FP), R5
	ADD   R2, R4
	EOR16(0, 0, 0); EOR16(1, 1, 1); EOR16(2, 2, 2); EOR16(3, 3, 3)
	EOR16(4, 4, 4); EOR16(5, 5, 5); EOR16(6, 6, 6); EOR16(7, 7, 7)
	EOR16(8, 8, 8); EOR16(9, 9, 9); EOR16(10, 10, 10); EOR16(11, 11, 11)
	CMP   $2, R1
	BEQ   halves

	LOOP($0, SINGLES, PRODUCTS, products4, not_products4)
	LOOP($1, SINGLES, SQUARES, squares4, not_squares4)
	LOOP($2, SINGLES, DIFFERENCES, differences4, not_differences4)
	LOOP($3, SINGLES, ANGLES, angles4, halves)

	LOOP($0, HALVES, PRODUCTS, products2, not_products2)
	LOOP($1, HALVES, SQUARES, squares2, not_squares2)
	LOOP($2, HALVES, DIFFERENCES, differences2, not_differences2)
	LOOP($3, HALVES, ANGLES, angles2, done)

	VST1.P [V0.S4, V1.S4, V2.S4, V3.S4], 64(R5)
	VST1.P [V4.S4, V5.S4, V6.S4, V7.S4], 64(R5)
	VST1   [V8.S4, V9.S4, V10.S4, V11.S4], (R5)
	RET

// SELECT adds to the 16-bit sums in V3 and V4 the 32 weights that one bit of each byte in V1 and V2 selects.
#define SELECT(mask) \
	VLD1.P 32(R1), [V5.B16, V6.B16]; \
	VMOVI  mask, V7.B16; \
	VCMTST V7.B16, V1.B16, V16.B16; \
	VCMTST V7.B16, V2.B16, V17.B16; \
	VAND   V16.B16, V5.B16, V5.B16; \
	VAND   V17.B16, V6.B16, V6.B16; \
	SADALP8(3, 5); \
	SADALP8(4, 6)

// func selectChunks(bits *byte, weights *int8, chunks int) int32
TEXT ·selectChunks(SB), NOSPLIT, $0-28
	MOVD bits+0(FP), R0
	MOVD weights+8(FP), R1
	MOVD chunks+16(FP), R2
	EOR16(0, 0, 0)

chunk:
	VLD1.P 32(R0), [V1.B16, V2.B16]
	EOR16(3, 3, 3)
	EOR16(4, 4, 4)
	SELECT($1)
	SELECT($2)
	SELECT($4)
	SELECT($8)
	SELECT($16)
	SELECT($32)
	SELECT($64)
	SELECT($128)
	SADALP4(0, 3)
	SADALP4(0, 4)
	SUBS $1, R2
	BNE  chunk

	VADDV V0.S4, V0
	VMOV  V0.S[0], R0
	MOVW  R0, ret+24(FP)
	RET
