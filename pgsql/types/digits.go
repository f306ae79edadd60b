package types

import "math/big"

// radixDigitsMax is more digits than any numeric has, even in binary.
const radixDigitsMax = 1 << 19

// PlainDigits rewrites a number that has underscores between its digits, or one of the prefixes 0x, 0o and 0b, in plain decimal digits.
// It returns nil where an underscore or a digit is out of place.
func PlainDigits(number []byte) (plain []byte) {
	if len(number) > 0 && (number[0] == '-' || number[0] == '+') {
		plain, number = append(plain, number[0]), number[1:]
	}
	if len(number) > 2 && number[0] == '0' && Radix(number[1]) != 0 {
		if len(number) > radixDigitsMax {
			return nil
		}
		n, ok := new(big.Int).SetString(string(number), 0) // Go has the same rules for prefixes and underscores
		if !ok {
			return nil
		}
		return n.Append(plain, 10)
	}
	for i, c := range number {
		if c != '_' {
			plain = append(plain, c)
		} else if i == 0 || i == len(number)-1 || !isDigit(number[i-1]) || !isDigit(number[i+1]) {
			return nil
		}
	}
	return plain
}

// Radix returns the base that a letter after a leading zero stands for, or 0.
func Radix(letter byte) int {
	switch letter {
	case 'x', 'X':
		return 16
	case 'o', 'O':
		return 8
	case 'b', 'B':
		return 2
	}
	return 0
}
