/* Kernels for x86-64 with AVX2 and FMA. */
#include "kernels.h"

#if defined(__x86_64__)
#include <string.h>

#pragma clang attribute push(__attribute__((target("avx2,fma"))), apply_to = function)

#define CK_FMA 1
#define CK_REGISTERS 16
#define CK_TABLE ck_avx2
#define INT16_TABLE ck_avx2_tiles
#define INT16_ROWS 6
#define INT16_GROUPS 1
#define TILE_ROWS 6
#define TILE_VECTORS 2
#define TILE_LANES 8
#define TILE_DEPTH 128
#define TILE_SPREAD(x) ((tile_vector){(x), (x), (x), (x), (x), (x), (x), (x)})
#define TILE_MULTIPLY_ADD(x, w, sum) __builtin_elementwise_fma(x, w, sum)

#include "templates/tier.h"

#include "templates/interleaved.h"

#pragma clang attribute pop
#else
/* Never called, because other CPUs do not have this tier. */
void ck_interleave_tile(const float *x, size_t x_stride, size_t depth, size_t first, size_t rows, float *a) {
    __builtin_trap();
}

void ck_gemm_interleaved(const ck_product *product) { __builtin_trap(); }
#endif
