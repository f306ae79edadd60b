#include "textflag.h"

// The loops of sumBlocks have the sums in Y0 to Y5, a block of a in Y8 and Y9, and one of b in Y10 and Y11.
// Y12 has all bits of a float but its sign, Y15 the same for the format, and Y14 reverses the bytes of each element.
//
// A load flips all bits but the first of the elements whose first bit is 0. That gives the negated number, which is one step
// less than the number itself. No measure changes when both vectors are negated.

DATA reverse4<>+0(SB)/8, $0x0405060700010203
DATA reverse4<>+8(SB)/8, $0x0c0d0e0f08090a0b
GLOBL reverse4<>(SB), RODATA|NOPTR, $16

DATA reverse2<>+0(SB)/8, $0x0607040502030001
DATA reverse2<>+8(SB)/8, $0x0e0f0c0d0a0b0809
GLOBL reverse2<>(SB), RODATA|NOPTR, $16

#define NEGATED(from, to, shift, bits) \
	VMOVDQU from, to      \
	VPSHUFB Y14, to, to   \
	shift   bits, to, Y13 \
	VPANDN  Y15, Y13, Y13 \
	VPXOR   Y13, to, to

#define SINGLES(from, low, high) \
	NEGATED((from), low, VPSRAD, $31)    \
	NEGATED(32(from), high, VPSRAD, $31) \
	ADDQ $64, from

#define HALVES(from, low, high) \
	NEGATED((from), Y7, VPSRAW, $15) \
	VEXTRACTI128 $1, Y7, X13         \
	VCVTPH2PS    X7, low             \
	VCVTPH2PS    X13, high           \
	ADDQ         $32, from

#define ADD_PRODUCT(x, y, sum) \
	VMULPS x, y, Y13 \
	VADDPS Y13, sum, sum

#define PRODUCTS \
	ADD_PRODUCT(Y8, Y10, Y0) \
	ADD_PRODUCT(Y9, Y11, Y1)

#define SQUARES \
	VSUBPS Y10, Y8, Y8      \
	VSUBPS Y11, Y9, Y9      \
	ADD_PRODUCT(Y8, Y8, Y0) \
	ADD_PRODUCT(Y9, Y9, Y1)

#define DIFFERENCES \
	VSUBPS Y10, Y8, Y8 \
	VSUBPS Y11, Y9, Y9 \
	VANDPS Y12, Y8, Y8 \
	VANDPS Y12, Y9, Y9 \
	VADDPS Y8, Y0, Y0  \
	VADDPS Y9, Y1, Y1

#define ANGLES \
	PRODUCTS                  \
	ADD_PRODUCT(Y8, Y8, Y2)   \
	ADD_PRODUCT(Y9, Y9, Y3)   \
	ADD_PRODUCT(Y10, Y10, Y4) \
	ADD_PRODUCT(Y11, Y11, Y5)

// LOOP runs a measure up to the end of a, if AX has its number. Else it goes on at next.
#define LOOP(number, LOAD, MEASURE, again, next) \
	CMPB AX, number    \
	JNE  next          \
again:                 \
	LOAD(SI, Y8, Y9)   \
	LOAD(DI, Y10, Y11) \
	MEASURE            \
	CMPQ SI, CX        \
	JB   again         \
	JMP  done          \
next:

// func sumBlocks(m Measure, f Format, a, b *byte, bytes int, p *partials)
TEXT ·sumBlocks(SB), NOSPLIT, $0-40
	MOVBLZX  m+0(FP), AX
	MOVBLZX  f+1(FP), BX
	MOVQ     a+8(FP), SI
	MOVQ     b+16(FP), DI
	MOVQ     bytes+24(FP), CX
	MOVQ     p+32(FP), DX
	ADDQ     SI, CX
	VZEROALL
	VPCMPEQD Y13, Y13, Y13
	VPSRLD   $1, Y13, Y12
	CMPB     BX, $2
	JEQ      halves

	VMOVDQA        Y12, Y15
	VBROADCASTI128 reverse4<>(SB), Y14
	LOOP($0, SINGLES, PRODUCTS, products4, not_products4)
	LOOP($1, SINGLES, SQUARES, squares4, not_squares4)
	LOOP($2, SINGLES, DIFFERENCES, differences4, not_differences4)
	LOOP($3, SINGLES, ANGLES, angles4, halves)

	VPSRLW         $1, Y13, Y15
	VBROADCASTI128 reverse2<>(SB), Y14
	LOOP($0, HALVES, PRODUCTS, products2, not_products2)
	LOOP($1, HALVES, SQUARES, squares2, not_squares2)
	LOOP($2, HALVES, DIFFERENCES, differences2, not_differences2)
	LOOP($3, HALVES, ANGLES, angles2, done)

	VMOVUPS Y0, (DX)
	VMOVUPS Y1, 32(DX)
	VMOVUPS Y2, 64(DX)
	VMOVUPS Y3, 96(DX)
	VMOVUPS Y4, 128(DX)
	VMOVUPS Y5, 160(DX)
	VZEROUPPER
	RET

// SELECT adds to the 16-bit sums in Y2 the 32 weights that one bit of each byte in Y1 selects. Y4 has a 1 in each byte.
#define SELECT(bit) \
	VPSRLW     $bit, Y1, Y3         \
	VPAND      Y4, Y3, Y3           \
	VPMADDUBSW (32*bit)(DI), Y3, Y3 \
	VPADDW     Y3, Y2, Y2

// func selectChunks(bits *byte, weights *int8, chunks int) int32
TEXT ·selectChunks(SB), NOSPLIT, $0-28
	MOVQ     bits+0(FP), SI
	MOVQ     weights+8(FP), DI
	MOVQ     chunks+16(FP), CX
	VPXOR    Y0, Y0, Y0
	VPCMPEQD Y5, Y5, Y5
	VPABSB   Y5, Y4
	VPABSW   Y5, Y5

chunk:
	VMOVDQU  (SI), Y1
	VPXOR    Y2, Y2, Y2
	SELECT(0)
	SELECT(1)
	SELECT(2)
	SELECT(3)
	SELECT(4)
	SELECT(5)
	SELECT(6)
	SELECT(7)
	VPMADDWD Y5, Y2, Y2
	VPADDD   Y2, Y0, Y0
	ADDQ     $32, SI
	ADDQ     $256, DI
	DECQ     CX
	JNZ      chunk

	VEXTRACTI128 $1, Y0, X1
	VPADDD       X1, X0, X0
	VPHADDD      X0, X0, X0
	VPHADDD      X0, X0, X0
	VMOVD        X0, AX
	VZEROUPPER
	MOVL         AX, ret+24(FP)
	RET
