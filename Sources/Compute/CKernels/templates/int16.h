#pragma once
/* What rounding to int16 and the tiles that multiply such numbers have in common. CKernelsInt16.h describes the format. */
#include "vector.h"

/* Sixteen words of two int16 each. Unsigned, because the sums of the paired tile wrap around on their way. */
typedef uint32_t words __attribute__((ext_vector_type(16)));
typedef uint32_t words_u __attribute__((ext_vector_type(16), aligned(4), may_alias));
typedef uint16_t halves __attribute__((ext_vector_type(32)));
typedef int16_t signed_halves __attribute__((ext_vector_type(32)));
typedef int32_t widened_halves __attribute__((ext_vector_type(32)));

/* The words of a record: its scale, its correction, and then the numbers. */
enum { SCALE_WORD = 0, CORRECTION_WORD = 1, FIRST_WORD = CK_INT16_HEADER };
/* The paired tile multiplies words 0 and 1, 2 and 3, and so on up to this many pairs of every step in one product each. */
enum { STEP_PAIRS = 5 };
_Static_assert(CK_INT16_STEP == 2 * LANES, "a step is one vector of words");

CK_INLINE words load_words(const uint32_t *p) { return *(const words_u *)p; }
CK_INLINE void store_words(uint32_t *p, words x) { *(words_u *)p = x; }

/* For each word, the product of the low halves plus that of the high halves. On x86 this compiles to pmaddwd. */
CK_INLINE words dot_words(words a, words b) {
    const widened_halves products = __builtin_convertvector((signed_halves)a, widened_halves) *
                                    __builtin_convertvector((signed_halves)b, widened_halves);
    return (words)products.even + (words)products.odd;
}
