#pragma once
/*
 * The micro-kernel for AVX-512. A tile of 6 rows and a pair of panels needs 10 loads for 24 multiply-adds, where one of
 * 14 rows and one panel needs 16 for 28. That decides the speed on cores that issue four instructions per cycle, above
 * all if two threads share them. Every sum runs over the depth in ascending order, so it is that of tile.h, bit for bit.
 *
 * A strip is a panel_product of one panel or a pair. While its tiles are computed, they prefetch the next strip.
 */
enum { PAIR_ROWS = 6, PAIR_VECTORS = 2 * TILE_VECTORS, PAIR_COLUMNS = 2 * CK_PANEL };
/* Steps along the depth in one round of the unrolled loop. */
enum { ROUND_STEPS = 4 };
/* An x86 address reaches three rows from one pointer. With a pointer for every three, the loop computes no addresses. */
enum { POINTER_ROWS = 3 };
/* A pair stays in 32 KiB of L1 cache up to L1_DEPTH. Deeper ones are prefetched from L2, STEPS_AHEAD of their use. */
enum { L1_DEPTH = 96, STEPS_AHEAD = 6 };
/* Up to this depth, a single panel gains less from the unrolled loop than it takes to set it up. */
enum { SHALLOW_DEPTH = 16 };
_Static_assert(TILE_LANES == LANES && TILE_VECTORS * LANES == CK_PANEL, "a tile spans whole panels");

/* How far the next strip has been prefetched, and the bytes by which every round moves on. */
typedef struct {
    uintptr_t address;
    size_t pace;
} prefetcher;

/* One step along the depth: sums [rows][vectors] += a column of a * a row of the panels. Advances the pointers `a`. */
CK_INLINE void wide_step(const int rows, const int vectors, const int is_deep, const float **a, size_t a_stride,
                         const float *panels, size_t panel_stride, v16 sums[][PAIR_VECTORS]) {
    v16 w[PAIR_VECTORS];
    UNROLLED for (int v = 0; v < vectors; v++) {
        const float *from = panels + v / TILE_VECTORS * panel_stride + v % TILE_VECTORS * LANES;
        w[v] = load(from);
        if (is_deep) __builtin_prefetch(from + STEPS_AHEAD * CK_PANEL, 0, INTO_L1);
    }
    UNROLLED for (int row = 0; row < rows; row++) {
        const v16 x = splat(a[row / POINTER_ROWS][row % POINTER_ROWS * a_stride]);
        UNROLLED for (int v = 0; v < vectors; v++) sums[row][v] = multiply_add(x, w[v], sums[row][v]);
    }
    UNROLLED for (int row = 0; row < rows; row += POINTER_ROWS) a[row / POINTER_ROWS]++;
}

/* The strip's tile whose rows begin at a and c; rows, vectors and is_deep are constants at each use. */
CK_INLINE void wide_tile(const int rows, const int vectors, const int is_deep, const panel_product *strip,
                         const float *a, float *c, prefetcher *ahead) {
    const size_t a_stride = strip->a_stride, c_stride = strip->c_stride, panel_stride = strip->panel_stride;
    const float *panels = strip->panels, *pointers[(TILE_ROWS + POINTER_ROWS - 1) / POINTER_ROWS];
    prefetcher next = *ahead;
    v16 sums[TILE_ROWS][PAIR_VECTORS] = {0};
    if (strip->accumulate) {
        UNROLLED for (int row = 0; row < rows; row++) {
            UNROLLED for (int v = 0; v < vectors; v++) sums[row][v] = load(c + row * c_stride + v * LANES);
        }
    }
    UNROLLED for (int row = 0; row < rows; row += POINTER_ROWS) pointers[row / POINTER_ROWS] = a + row * a_stride;
#pragma clang loop unroll(disable)
    for (size_t rounds = strip->depth / ROUND_STEPS; rounds > 0; rounds--, next.address += next.pace) {
        /* Keeps the compiler from deriving a pointer for every row. Placed before the loop, it lets clang spill them. */
        UNROLLED for (int row = 0; row < rows; row += POINTER_ROWS) __asm__("" : "+r"(pointers[row / POINTER_ROWS]));
        UNROLLED for (int panel = 0; panel < vectors / TILE_VECTORS; panel++) {
            __builtin_prefetch((const float *)next.address + panel * panel_stride, 0, INTO_L2);
        }
        UNROLLED for (int step = 0; step < ROUND_STEPS; step++, panels += CK_PANEL) {
            wide_step(rows, vectors, is_deep, pointers, a_stride, panels, panel_stride, sums);
        }
    }
#pragma clang loop unroll(disable)
    for (size_t rest = strip->depth % ROUND_STEPS; rest > 0; rest--, panels += CK_PANEL) {
        wide_step(rows, vectors, 0, pointers, a_stride, panels, panel_stride, sums);
    }
    ahead->address = next.address;
    UNROLLED for (int row = 0; row < rows; row++) {
        UNROLLED for (int v = 0; v < vectors; v++) store(c + row * c_stride + v * LANES, sums[row][v]);
    }
}

/* As in tile.h, each tile is a function of its own so that it gets its own register allocation. */
#define WIDE_FUNCTION(name, rows, vectors)                                                                   \
    static __attribute__((noinline)) void name(const panel_product *strip, const float *a, float *c,         \
                                               prefetcher *ahead) {                                          \
        if (strip->depth > L1_DEPTH) {                                                                       \
            wide_tile(rows, vectors, 1, strip, a, c, ahead);                                                 \
        } else {                                                                                             \
            wide_tile(rows, vectors, 0, strip, a, c, ahead);                                                 \
        }                                                                                                    \
    }

WIDE_FUNCTION(pair_tile_1, 1, PAIR_VECTORS)
WIDE_FUNCTION(pair_tile_2, 2, PAIR_VECTORS)
WIDE_FUNCTION(pair_tile_3, 3, PAIR_VECTORS)
WIDE_FUNCTION(pair_tile_4, 4, PAIR_VECTORS)
WIDE_FUNCTION(pair_tile_5, 5, PAIR_VECTORS)
WIDE_FUNCTION(pair_tile_6, 6, PAIR_VECTORS)
WIDE_FUNCTION(single_tile, TILE_ROWS, TILE_VECTORS)

static void (*const pair_tiles[PAIR_ROWS])(const panel_product *, const float *, float *, prefetcher *) = {
    pair_tile_1, pair_tile_2, pair_tile_3, pair_tile_4, pair_tile_5, pair_tile_6,
};

/* Columns of the next strip where `left` remain. It is a pair only if all four vectors are needed. */
CK_INLINE size_t strip_columns(size_t left) { return fewer(left, left > PAIR_COLUMNS - LANES ? PAIR_COLUMNS : CK_PANEL); }

CK_INLINE int is_pair(const panel_product *strip) { return strip->columns > CK_PANEL; }

/* Rows of the strip's tile that begins at `row`. */
CK_INLINE size_t tile_height(const panel_product *strip, size_t row) {
    const size_t left = strip->rows - row;
    if (!is_pair(strip)) return fewer(left, TILE_ROWS);
    if (left <= PAIR_ROWS) return left;
    /* The last two tiles share their rows evenly, because a tile of one or two rows would wait for its loads. */
    return fewer((left + 1) / 2, PAIR_ROWS);
}

/* Spreads the prefetches over all tiles of the strip, because a burst would hold up their own loads. Skips no line. */
CK_INLINE prefetcher strip_prefetcher(const panel_product *strip) {
    const unsigned round_bytes = ROUND_STEPS * CK_PANEL * sizeof(float);
    const unsigned tiles = (unsigned)(is_pair(strip) ? strip->rows / PAIR_ROWS : strip->rows / TILE_ROWS);
    return (prefetcher){(uintptr_t)strip->next, tiles > round_bytes / CACHE_LINE ? round_bytes / tiles + 1 : CACHE_LINE};
}

/* `height` rows of a strip, which begin at a and c. tile.h computes the small tiles of single panels. */
CK_INLINE void multiply_tile(const panel_product *strip, size_t height, const float *a, float *c, prefetcher *ahead) {
    if (is_pair(strip)) {
        pair_tiles[height - 1](strip, a, c, ahead);
    } else if (height == TILE_ROWS && strip->columns > LANES && strip->depth > SHALLOW_DEPTH) {
        single_tile(strip, a, c, ahead);
    } else {
        const tile_function *functions = strip->columns <= LANES ? narrow_tile_functions : tile_functions;
        functions[height - 1](strip->depth, a, strip->a_stride, strip->panels, c, strip->c_stride, strip->accumulate);
    }
}

CK_INLINE void multiply_panels(const panel_product *product) {
    /* Few rows wait for the weights, which one high tile reads only once. */
    const size_t widest = product->rows > TILE_ROWS ? PAIR_COLUMNS : CK_PANEL;
    panel_product strip = *product;
    for (size_t column = 0; column < product->columns; column += strip.columns, strip.panels = strip.next) {
        const size_t left = product->columns - column;
        strip.columns = fewer(strip_columns(left), widest);
        strip.next = strip.columns < left ? strip.panels + strip.columns / CK_PANEL * strip.panel_stride : product->next;
        prefetcher ahead = strip_prefetcher(&strip);
        for (size_t row = 0, height; row < strip.rows; row += height) {
            height = tile_height(&strip, row);
            multiply_tile(&strip, height, strip.a + row * strip.a_stride, strip.c + row * strip.c_stride + column, &ahead);
        }
    }
}
