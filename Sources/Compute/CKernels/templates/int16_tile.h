#pragma once
/*
 * The micro-kernel for int16: one part of a few rows times a few groups of 16 columns, with the sums in registers. Integer
 * sums are exact, so the shape of a tile and its instructions change no bit.
 *
 * The including file defines the table's name INT16_TABLE and the largest tile, INT16_ROWS by INT16_GROUPS. It may define
 * INT16_VNNI, and with it INT16_PAIRED.
 *
 * The paired tile uses Winograd's inner product of 1968: a0 w0 + a1 w1 = (a0 + w1)(a1 + w0) - a0 a1 - w0 w1. The last two
 * terms are the corrections of the records. One product and two additions replace two products, which pays on a core that
 * adds in pipes where it cannot multiply. Pairing 10 words of 16 keeps two pipes of each kind busy.
 */
#include "int16.h"

#ifndef INT16_PAIRED
#define INT16_PAIRED 0
#endif

#if INT16_VNNI
/* Assembly keeps the order of these operations. Left to itself, the compiler moves loads up until sums no longer fit. */
CK_INLINE words spread_word(const uint32_t *word) {
    words x;
    __asm__ volatile("vpbroadcastd %1, %0" : "=v"(x) : "m"(*word));
    return x;
}
CK_INLINE words fetch_words(const uint32_t *p) {
    words x;
    __asm__ volatile("vmovdqu32 %1, %0" : "=v"(x) : "m"(*(const words_u *)p));
    return x;
}
CK_INLINE words add_halves(words a, words b) {
    words x;
    __asm__ volatile("vpaddw %2, %1, %0" : "=v"(x) : "v"(a), "v"(b));
    return x;
}
CK_INLINE words add_dot(words sum, words a, words b) {
    __asm__ volatile("vpdpwssd %2, %1, %0" : "+v"(sum) : "v"(a), "v"(b));
    return sum;
}
#else
CK_INLINE words spread_word(const uint32_t *word) { return (words)(*word); }
CK_INLINE words fetch_words(const uint32_t *p) { return load_words(p); }
CK_INLINE words add_halves(words a, words b) { return (words)((halves)a + (halves)b); }
CK_INLINE words add_dot(words sum, words a, words b) { return sum + dot_words(a, b); }
#endif

/* The current step of each row and group, and the sums so far. */
typedef struct {
    const uint32_t *rows[INT16_ROWS], *groups[INT16_GROUPS];
    words sums[INT16_ROWS][INT16_GROUPS];
} tile_state;

CK_INLINE void multiply_word(const int rows, const int groups, size_t word, tile_state *s) {
    words w[INT16_GROUPS];
    UNROLLED for (int g = 0; g < groups; g++) w[g] = fetch_words(s->groups[g] + word * LANES);
    UNROLLED for (int row = 0; row < rows; row++) {
        const words a = spread_word(s->rows[row] + word);
        UNROLLED for (int g = 0; g < groups; g++) s->sums[row][g] = add_dot(s->sums[row][g], a, w[g]);
    }
}

/* Words `word` and `word + 1`. */
CK_INLINE void multiply_pair(const int rows, const int groups, size_t word, tile_state *s) {
    words w0[INT16_GROUPS], w1[INT16_GROUPS];
    UNROLLED for (int g = 0; g < groups; g++) {
        w0[g] = fetch_words(s->groups[g] + word * LANES);
        w1[g] = fetch_words(s->groups[g] + (word + 1) * LANES);
    }
    UNROLLED for (int row = 0; row < rows; row++) {
        const words a0 = spread_word(s->rows[row] + word), a1 = spread_word(s->rows[row] + word + 1);
        UNROLLED for (int g = 0; g < groups; g++) {
            s->sums[row][g] = add_dot(s->sums[row][g], add_halves(a0, w1[g]), add_halves(a1, w0[g]));
        }
    }
}

CK_INLINE void multiply_step(const int rows, const int groups, tile_state *s) {
    if (INT16_PAIRED) {
        /* Pairs and single words take turns, so that the pipes are evenly loaded. */
        UNROLLED for (int pair = 0; pair < STEP_PAIRS; pair++) {
            multiply_pair(rows, groups, 2 * pair, s);
            multiply_word(rows, groups, 2 * STEP_PAIRS + pair, s);
        }
        UNROLLED for (int word = 3 * STEP_PAIRS; word < LANES; word++) multiply_word(rows, groups, word, s);
    } else {
        /* Unrolled, the additions would be reordered until the sums no longer fit into registers. */
#pragma clang loop unroll(disable)
        for (size_t word = 0; word < LANES; word++) multiply_word(rows, groups, word, s);
    }
}

/* rows and groups are constants at each use. */
CK_INLINE void int16_tile(const int rows, const int groups, const ck_int16_tile *tile) {
    const uint32_t *a = tile->a, *w = tile->w;
    const size_t a_stride = tile->a_stride, group_stride = (FIRST_WORD + tile->steps * LANES) * LANES;
    tile_state s;
    UNROLLED for (int g = 0; g < groups; g++) s.groups[g] = w + g * group_stride + FIRST_WORD * LANES;
    UNROLLED for (int row = 0; row < rows; row++) {
        s.rows[row] = a + row * a_stride + FIRST_WORD;
        UNROLLED for (int g = 0; g < groups; g++) {
            const words of_columns = load_words(w + g * group_stride + CORRECTION_WORD * LANES);
            s.sums[row][g] = INT16_PAIRED ? of_columns + a[row * a_stride + CORRECTION_WORD] : (words){0};
        }
    }
    uintptr_t next_rows = (uintptr_t)(a + rows * a_stride), ahead = tile->ahead;
#pragma clang loop unroll(disable)
    for (size_t steps = tile->steps; steps > 0; steps--) {
        UNROLLED for (int row = 0; row < rows; row++, next_rows += CACHE_LINE) {
            __builtin_prefetch((const void *)next_rows, 0, INTO_L1);
        }
        UNROLLED for (int i = 0; i < CK_TILE_PREFETCHES * groups; i++, ahead += tile->pace) {
            __builtin_prefetch((const void *)ahead, 0, INTO_L2);
        }
        multiply_step(rows, groups, &s);
        UNROLLED for (int row = 0; row < rows; row++) s.rows[row] += LANES;
        UNROLLED for (int g = 0; g < groups; g++) s.groups[g] += LANES * LANES;
    }
    /* The pointers are read again, so that they take no registers during the loop. */
    __asm__ volatile("" : "+r"(tile));
    const ck_int16_tile end = *tile;
    v16 column_scales[INT16_GROUPS];
    UNROLLED for (int g = 0; g < groups; g++) {
        column_scales[g] = (v16)load_words(end.w + (g * (FIRST_WORD + end.steps * LANES) + SCALE_WORD) * LANES);
    }
    UNROLLED for (int row = 0; row < rows; row++) {
        const v16 row_scale = (v16)(words)(end.a[row * end.a_stride + SCALE_WORD]);
        float *c = end.c + row * end.c_stride;
        UNROLLED for (int g = 0; g < groups; g++) {
            const v16 sum = __builtin_convertvector((i16)s.sums[row][g], v16), scale = row_scale * column_scales[g];
            store(c + g * LANES, multiply_add(sum, scale, end.accumulate ? load(c + g * LANES) : splat(0.0f)));
        }
    }
}

/* Each tile is a function of its own, so that it gets its own register allocation. Those above the largest are never called. */
#define INT16_FUNCTION(rows, groups)                                                                         \
    static void int16_tile_##rows##_##groups(const ck_int16_tile *tile) {                                    \
        if (rows > INT16_ROWS || groups > INT16_GROUPS) __builtin_trap();                                    \
        int16_tile(rows, groups, tile);                                                                      \
    }
#define INT16_NAME(rows, groups) int16_tile_##rows##_##groups,
#define EVERY_WIDTH(item, rows) item(rows, 1) item(rows, 2) item(rows, 3) item(rows, 4)
#define EVERY_TILE(item)                                                                                     \
    EVERY_WIDTH(item, 1) EVERY_WIDTH(item, 2) EVERY_WIDTH(item, 3) EVERY_WIDTH(item, 4) EVERY_WIDTH(item, 5) \
    EVERY_WIDTH(item, 6)

EVERY_TILE(INT16_FUNCTION)

const ck_int16_tiles INT16_TABLE = {.rows = INT16_ROWS, .groups = INT16_GROUPS, .multiply = {EVERY_TILE(INT16_NAME)}};
