#pragma once
/* Rounded rows times one strip of rounded columns, part by part, so that a part of the strip stays in the nearest cache. */
#include "epilogue.h"
#include "int16.h"

/* The tile's results are due in a moment. Without this, finishing it would wait for memory. */
CK_INLINE void prefetch_results(const ck_product *result, size_t row, size_t height) {
    const size_t width = result->epilogue.gated ? LANES : CK_PANEL;
    const size_t first = result->first_panel * width, end = result->last_panel * width;
    const float *residual = result->epilogue.residual;
    for (size_t i = row; i < row + height; i++) {
        for (size_t column = first; column < end; column += LANES) {
            __builtin_prefetch(result->y + i * result->y_stride + column, 1, INTO_L2);
            if (residual) __builtin_prefetch(residual + i * result->epilogue.residual_stride + column, 0, INTO_L2);
        }
    }
}

CK_INLINE void finish_tile(const ck_product *result, const float *sums, size_t stride, size_t row, size_t height) {
    const ck_epilogue *epilogue = &result->epilogue;
    const float *residual = epilogue->residual ? epilogue->residual + row * epilogue->residual_stride : 0;
    for (size_t panel = result->first_panel; panel < result->last_panel; panel++, sums += CK_PANEL) {
        finish_panel(sums, stride, height, panel, result->columns, epilogue, residual, result->y + row * result->y_stride,
                     result->y_stride);
    }
}

static void multiply_strip(const ck_int16_strip *strip, const ck_product *result) {
    const ck_int16_tiles *tiles = ck_tiles_of(strip->instructions);
    const size_t part = ck_int16_part(strip->depth), groups = (strip->columns + LANES - 1) / LANES;
    /* Tiles are about equally high, because one of a single row would wait for its loads. */
    const size_t count = (strip->rows + tiles->rows - 1) / tiles->rows;
    const size_t lower = strip->rows / count, higher_tiles = strip->rows % count;
    /* If there is only one part, all tiles use the same place for their sums. */
    const size_t sums_stride = result && part >= strip->depth ? 0 : strip->c_stride;
    const uint32_t *a = strip->a.records, *w = strip->weights;
    /* What follows in memory is the next part, or the next strip. Every tile prefetches its share of that. */
    const size_t step_bytes = LANES * CACHE_LINE, pace = fewer(CACHE_LINE, step_bytes / (CK_TILE_PREFETCHES * count) + 1);
    ck_int16_tile tile = {.a_stride = strip->a.row_stride, .c_stride = strip->c_stride, .pace = pace};
    for (size_t start = 0; start < strip->depth; start += part, a += strip->a.part_stride) {
        const size_t values = fewer(strip->depth - start, part), record = ck_int16_record(values);
        const int finishes = result && start + part >= strip->depth;
        tile.steps = (values + CK_INT16_STEP - 1) / CK_INT16_STEP;
        tile.accumulate = strip->accumulate || start > 0;
        tile.ahead = (uintptr_t)(w + CK_INT16_STRIP * record);
        for (size_t i = 0, row = 0, height; i < count; i++, row += height) {
            height = lower + (i < higher_tiles);
            float *sums = strip->c + row * sums_stride;
            if (finishes) prefetch_results(result, row, height);
            tile.a = a + row * tile.a_stride;
            for (size_t group = 0, width; group < groups; group += width) {
                width = fewer(groups - group, tiles->groups);
                tile.w = w + group * LANES * record;
                tile.c = sums + group * LANES;
                tiles->multiply[(height - 1) * CK_MOST_TILE_GROUPS + width - 1](&tile);
                tile.ahead += tile.steps * width * CK_TILE_PREFETCHES * pace;
            }
            if (finishes) finish_tile(result, sums, strip->c_stride, row, height);
        }
        w += CK_INT16_STRIP * record;
    }
}
