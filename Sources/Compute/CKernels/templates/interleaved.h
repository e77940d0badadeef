#pragma once
/*
 * Large matrix products with AVX2. The rows of a lie in the order in which they are read, so the CPU follows one stream
 * instead of six, and the next part of the panel is fetched evenly. The sums are those of gemm.h, bit for bit.
 *
 * Layout of a: parts of TILE_DEPTH columns, in each the tiles of TILE_ROWS rows, in each [depth / STEP][TILE_ROWS][STEP].
 */
enum { STEP = CK_INTERLEAVED_STEP };
_Static_assert(TILE_ROWS == CK_INTERLEAVED_ROWS && TILE_DEPTH % STEP == 0, "the layout follows the tile");

CK_INLINE size_t part_depth(size_t depth, size_t start) { return depth - start < TILE_DEPTH ? depth - start : TILE_DEPTH; }

void ck_interleave_tile(const float *x, size_t x_stride, size_t depth, size_t first, size_t rows, float *a) {
    const size_t padded_rows = (rows + TILE_ROWS - 1) / TILE_ROWS * TILE_ROWS;
    for (size_t start = 0; start < depth; start += TILE_DEPTH) {
        const size_t some = part_depth(depth, start);
        float *to = a + start * padded_rows + first * some;
        for (size_t k = start; k < start + some; k += STEP) {
            for (size_t row = 0; row < TILE_ROWS; row++, to += STEP) {
                *(v8u *)to = first + row < rows ? *(const v8u *)(x + row * x_stride + k) : (v8){0};
            }
        }
    }
}

/* c [TILE_ROWS][16] = (accumulate ? c : 0) + a * half a panel. Fetches `depth` numbers at `ahead` meanwhile. */
CK_INLINE void interleaved_tile(size_t depth, const float *a, const float *panel, float *c, int accumulate,
                                uintptr_t ahead) {
    tile_vector sums[TILE_ROWS][TILE_VECTORS];
#pragma clang loop unroll(full)
    for (int row = 0; row < TILE_ROWS; row++) {
        for (int v = 0; v < TILE_VECTORS; v++) {
            sums[row][v] = accumulate ? *(const tile_memory *)(c + row * CK_PANEL + v * TILE_LANES) : (tile_vector){0};
        }
    }
#pragma clang loop unroll(disable)
    for (size_t k = 0; k < depth; k += STEP, a += TILE_ROWS * STEP, ahead += STEP * sizeof(float)) {
        __builtin_prefetch((const void *)ahead, 0, 2);
#pragma clang loop unroll(full)
        for (int step = 0; step < STEP; step++, panel += CK_PANEL) {
            const tile_vector left = *(const tile_memory *)panel, right = *(const tile_memory *)(panel + TILE_LANES);
#pragma clang loop unroll(full)
            for (int row = 0; row < TILE_ROWS; row++) {
                const tile_vector x = TILE_SPREAD(a[row * STEP + step]);
                sums[row][0] = TILE_MULTIPLY_ADD(x, left, sums[row][0]);
                sums[row][1] = TILE_MULTIPLY_ADD(x, right, sums[row][1]);
            }
        }
    }
#pragma clang loop unroll(full)
    for (int row = 0; row < TILE_ROWS; row++) {
        for (int v = 0; v < TILE_VECTORS; v++) *(tile_memory *)(c + row * CK_PANEL + v * TILE_LANES) = sums[row][v];
    }
}

/* A panel's columns in a tile's rows. They lie too far apart for the CPU to foresee them. */
CK_INLINE void prefetch_tile(const float *matrix, size_t stride, size_t first, size_t column) {
    for (size_t row = first; matrix && row < first + TILE_ROWS; row++) {
        const uintptr_t address = (uintptr_t)matrix + (row * stride + column) * sizeof(float);
        __builtin_prefetch((const void *)address, 0, 2);
        __builtin_prefetch((const void *)(address + 64), 0, 2);
    }
}

void ck_gemm_interleaved(const ck_product *product) {
    _Alignas(64) float c[(CK_BLOCK_ROWS + TILE_ROWS) * CK_PANEL];
    const ck_epilogue *epilogue = &product->epilogue;
    const size_t depth = product->depth, rows = product->rows;
    for (size_t panel = product->first_panel; panel < product->last_panel; panel++) {
        const float *a = product->a;
        const size_t column = panel * (epilogue->gated ? LANES : CK_PANEL);
        for (size_t start = 0; start < depth; start += TILE_DEPTH) {
            const size_t some = part_depth(depth, start);
            const float *weights = (const float *)product->panels + (panel * depth + start) * CK_PANEL;
            uintptr_t ahead = (uintptr_t)(weights + some * CK_PANEL);
            for (size_t row = 0; row < rows; row += TILE_ROWS, a += TILE_ROWS * some) {
                if (start == 0) prefetch_tile(epilogue->residual, epilogue->residual_stride, row, column);
                if (start + some == depth) prefetch_tile(product->y, product->y_stride, row, column);
#pragma clang loop unroll(disable)
                for (size_t half = 0; half < CK_PANEL; half += CK_PANEL / 2, ahead += some * sizeof(float)) {
                    interleaved_tile(some, a, weights + half, c + row * CK_PANEL + half, start > 0, ahead);
                }
            }
        }
        finish_panel(c, CK_PANEL, rows, panel, product->columns, epilogue, epilogue->residual, product->y,
                     product->y_stride);
    }
}
