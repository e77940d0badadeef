#pragma once
/*
 * Rows of a matrix product against packed panels, with the tiles of wide.h. The sums are those of gemm.h, bit for bit.
 *
 * Deep rows do not fit into the L2 cache, and would come from beyond it for every panel. So the depth is cut into parts,
 * and a group of panels uses one part of the rows before the next is read.
 */
#include "epilogue.h"
#include "panels.h"

/* At this depth, the rows (336 KiB), a pair of panels and the next pair (192 KiB each) fit into 1 MiB of L2 cache. */
enum { PART_DEPTH = 768 };
/* Between parts, the sums of a group wait on the stack: 14 KiB for each panel. Larger groups are no faster. */
enum { GROUP_PANELS = 4 };

/* The parts are about equally deep, and begin at cache lines. Rows in several runs overlap in memory, and are not cut. */
CK_INLINE size_t part_depth(const ck_product *product) {
    const size_t depth = product->depth, parts = (depth + PART_DEPTH - 1) / PART_DEPTH;
    if (parts <= 1 || product->runs > 1) return depth;
    return ((depth + parts - 1) / parts + LANES - 1) / LANES * LANES;
}

/* One part of the strip that begins at `panel`. After the last part, each tile is finished while it is in L1. */
static void gemm_strip(const ck_product *product, const panel_product *strip, size_t panel, int is_last) {
    const ck_epilogue *epilogue = &product->epilogue;
    /* If there is only one part, all tiles use the same place for their sums. */
    const size_t sums_stride = strip->depth == product->depth ? 0 : strip->c_stride;
    prefetcher ahead = strip_prefetcher(strip);
    panel_product run = *strip;
    run.depth /= product->runs;
    for (size_t row = 0, height; row < strip->rows; row += height) {
        height = tile_height(strip, row);
        float *sums = strip->c + row * sums_stride;
        for (size_t i = 0; i < product->runs; i++) {
            run.panels = strip->panels + i * run.depth * CK_PANEL;
            run.accumulate = strip->accumulate || i > 0;
            multiply_tile(&run, height, strip->a + row * strip->a_stride + i * product->a_run, sums, &ahead);
        }
        if (!is_last) continue;
        const float *residual = epilogue->residual ? epilogue->residual + row * epilogue->residual_stride : 0;
        for (size_t column = 0; column < strip->columns; column += CK_PANEL) {
            finish_panel(sums + column, strip->c_stride, height, panel + column / CK_PANEL, product->columns, epilogue,
                         residual, product->y + row * product->y_stride, product->y_stride);
        }
    }
}

/* Panels first ..< last, at most GROUP_PANELS. */
static void gemm_group(const ck_product *product, size_t first, size_t last) {
    _Alignas(64) float sums[GROUP_PANELS * CK_BLOCK_ROWS * CK_PANEL];
    const float *a = product->a, *panels = product->panels;
    const size_t depth = product->depth, part = part_depth(product);
    const size_t end_column = product->epilogue.gated ? last * CK_PANEL : fewer(last * CK_PANEL, product->columns);
    panel_product strip = {.rows = product->rows, .a_stride = product->a_stride, .panel_stride = depth * CK_PANEL};
    size_t start = 0;
    do {
        const size_t end = fewer(start + part, depth);
        strip.a = a + start;
        strip.depth = end - start;
        strip.accumulate = start > 0;
        /* The group's last strip is followed by its next part, or else by the next group. */
        const float *following = panels + (end < depth ? first * depth + end : last * depth) * CK_PANEL;
        for (size_t panel = first, count; panel < last; panel += count) {
            strip.columns = strip_columns(end_column - panel * CK_PANEL);
            count = is_pair(&strip) ? 2 : 1;
            strip.panels = panels + (panel * depth + start) * CK_PANEL;
            strip.next = panel + count < last ? strip.panels + count * strip.panel_stride : following;
            strip.c = sums + (panel - first) * CK_BLOCK_ROWS * CK_PANEL;
            strip.c_stride = count * CK_PANEL;
            gemm_strip(product, &strip, panel, end == depth);
        }
        start = end;
    } while (start < depth);
}

static void gemm(const ck_product *product) {
    for (size_t first = product->first_panel; first < product->last_panel; first += GROUP_PANELS) {
        gemm_group(product, first, fewer(first + GROUP_PANELS, product->last_panel));
    }
}
