#pragma once
/*
 * Rounds rows and columns to int16. Both take three passes over a part: for its largest magnitude, for its length, and to
 * round it. Sixteen rows or columns are scaled at a time, one in each lane.
 */
#include "int16.h"

/*
 * By the Cauchy-Schwarz inequality, a sum of products is at most the product of the two lengths, and 46340^2 < 2^31.
 * Rounding 320 numbers adds at most 9 to a length.
 */
#define LONGEST_PART 46320.0f
/* The paired tile adds two numbers in int16. */
#define LARGEST_NUMBER 16383.0f
/* Smaller parts are scaled like this magnitude, so that their factor stays finite. */
#define SMALLEST_MAGNITUDE 0x1p-100f

/* As integers, the bits of magnitudes have their order, with NaN above infinity. So a maximum loses neither. */
CK_INLINE i16 larger_magnitude(i16 largest, v16 x) { return __builtin_elementwise_max(largest, (i16)x & INT32_MAX); }

/* Lengths are measured in this unit, so that squares neither overflow nor vanish. */
CK_INLINE v16 length_unit(i16 largest) { return (v16)larger_magnitude(largest, splat(SMALLEST_MAGNITUDE)); }

CK_INLINE v16 add_square(v16 squares, v16 x) { return multiply_add(x, x, squares); }

/* The integer that stands for one unit. */
CK_INLINE v16 levels_per_unit(v16 squares) {
    const v16 levels = splat(LONGEST_PART) / __builtin_elementwise_sqrt(squares);
    return levels > splat(LARGEST_NUMBER) ? splat(LARGEST_NUMBER) : levels;
}

/* What the integer 1 stands for. A tiny scale for zeros would make products subnormal, which some processors are slow at. */
CK_INLINE v16 level_size(v16 unit, v16 levels, v16 squares) { return squares == splat(0.0f) ? splat(0.0f) : unit / levels; }

/* Adding 1.5 * 2^23 leaves the nearest integer in the low bits. */
CK_INLINE words rounded_words(v16 low, v16 high, v16 factor) {
    const v16 magic = splat(0x1.8p23f);
    return ((words)multiply_add(low, factor, magic) & 0xffff) | (words)multiply_add(high, factor, magic) << 16;
}

/* Lane i of the result combines all lanes of x[i], always in the same order. Overwrites x. */
#define FOLD_LANES(name, type, combine)                                                                      \
    CK_INLINE type name(type x[LANES]) {                                                                     \
        UNROLLED for (int count = LANES / 2; count > 0; count /= 2) {                                        \
            UNROLLED for (int i = 0; i < count; i++) {                                                       \
                type even, odd;                                                                              \
                even.lo = x[2 * i].even;                                                                     \
                even.hi = x[2 * i + 1].even;                                                                 \
                odd.lo = x[2 * i].odd;                                                                       \
                odd.hi = x[2 * i + 1].odd;                                                                   \
                x[i] = combine;                                                                              \
            }                                                                                                \
        }                                                                                                    \
        return x[0];                                                                                         \
    }
FOLD_LANES(largest_of_each, i16, __builtin_elementwise_max(even, odd))
FOLD_LANES(sum_of_each, v16, even + odd)
FOLD_LANES(word_sum_of_each, words, even + odd)
#undef FOLD_LANES

/* Values start ..< start + 16 of a row of `count`; zero beyond its end. */
CK_INLINE v16 row_values(const float *row, size_t start, size_t count) {
    if (start + LANES <= count) return load(row + start);
    return start < count ? load_part(row + start, count - start) : splat(0.0f);
}

/* One part of `count` values, of at most 16 rows. A constant `is_whole` says that the part ends with a whole step. */
CK_INLINE void round_row_part(const int is_whole, const float *x, size_t x_stride, size_t rows, size_t count,
                              const float *next, uint32_t *records, size_t record_stride) {
#define VALUES(row, start) (is_whole ? load(x + (row) * x_stride + (start)) : row_values(x + (row) * x_stride, start, count))
    i16 magnitudes[LANES];
    for (size_t row = 0; row < LANES; row++) {
        i16 low = {0}, high = {0};
        for (size_t k = 0; row < rows && k < count; k += CK_INT16_STEP) {
            low = larger_magnitude(low, VALUES(row, k));
            high = larger_magnitude(high, VALUES(row, k + LANES));
        }
        magnitudes[row] = __builtin_elementwise_max(low, high);
    }
    const v16 unit = length_unit(largest_of_each(magnitudes));
    float factors[LANES], scales[LANES];
    store(factors, splat(1.0f) / unit);

    /* Only the first pass waits for memory, so the other two fetch the `next` rows. They need not exist. */
    v16 squares[LANES];
    for (size_t row = 0; row < LANES; row++) {
        v16 low = {0}, high = {0};
        for (size_t k = 0; row < rows && k < count; k += CK_INT16_STEP) {
            __builtin_prefetch(next + row * x_stride + k, 0, INTO_L2);
            low = add_square(low, VALUES(row, k) * factors[row]);
            high = add_square(high, VALUES(row, k + LANES) * factors[row]);
        }
        squares[row] = low + high;
    }
    const v16 total = sum_of_each(squares), levels = levels_per_unit(total);
    store(factors, levels / unit);
    store(scales, level_size(unit, levels, total));

    const i16 lane = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    const words first_of_pair = (words)(lane % 2 == 0 & lane < 2 * STEP_PAIRS);
    words pairs[LANES];
    for (size_t row = 0; row < LANES; row++) {
        words sum = {0};
        for (size_t k = 0; row < rows && k < count; k += CK_INT16_STEP) {
            __builtin_prefetch(next + row * x_stride + k + LANES, 0, INTO_L2);
            const words step = rounded_words(VALUES(row, k), VALUES(row, k + LANES), splat(factors[row]));
            store_words(records + row * record_stride + FIRST_WORD + k / 2, step);
            sum += dot_words(step, step.s1032547698badcfe);
        }
        pairs[row] = sum & first_of_pair;
    }
    uint32_t corrections[LANES];
    store_words(corrections, -word_sum_of_each(pairs));
    for (size_t row = 0; row < rows; row++) {
        memcpy(records + row * record_stride + SCALE_WORD, scales + row, sizeof(float));
        records[row * record_stride + CORRECTION_WORD] = corrections[row];
    }
#undef VALUES
}

static void round_rows(const float *x, size_t x_stride, size_t rows, size_t depth, int are_cached, ck_int16_rows to) {
    const size_t part = ck_int16_part(depth), ahead = are_cached ? 0 : LANES * x_stride;
    for (size_t row = 0; row < rows; row += LANES) {
        uint32_t *records = to.records + row * to.row_stride;
        for (size_t start = 0; start < depth; start += part, records += to.part_stride) {
            const float *from = x + row * x_stride + start;
            const size_t height = fewer(rows - row, LANES), count = fewer(depth - start, part);
            if (count % CK_INT16_STEP == 0) {
                round_row_part(1, from, x_stride, height, count, from + ahead, records, to.row_stride);
            } else {
                round_row_part(0, from, x_stride, height, count, from + ahead, records, to.row_stride);
            }
        }
    }
}

/* Row k of 16 columns of a panel that has `count` rows; zero beyond its end. */
CK_INLINE v16 column_values(const float *columns, size_t k, size_t count) {
    return k < count ? load(columns + k * CK_PANEL) : splat(0.0f);
}

/* One part of 16 columns of a panel, to their group. */
static void round_column_part(const float *columns, size_t count, uint32_t *group) {
    i16 largest = {0};
    for (size_t k = 0; k < count; k++) largest = larger_magnitude(largest, load(columns + k * CK_PANEL));
    const v16 unit = length_unit(largest), inverse = splat(1.0f) / unit;

    /* Several sums, so that an addition does not wait for the one before. */
    enum { SUMS = 4 };
    v16 squares[SUMS] = {0};
    for (size_t k = 0; k < count; k += SUMS) {
        UNROLLED for (int i = 0; i < SUMS; i++) {
            squares[i] = add_square(squares[i], column_values(columns, k + i, count) * inverse);
        }
    }
    const v16 total = (squares[0] + squares[1]) + (squares[2] + squares[3]);
    const v16 levels = levels_per_unit(total), factor = levels / unit;

    words pairs = {0};
    for (size_t k = 0; k < count; k += CK_INT16_STEP) {
        uint32_t *step = group + (FIRST_WORD + k / 2) * LANES;
        for (size_t i = 0; i < LANES; i++) {
            const v16 low = column_values(columns, k + i, count), high = column_values(columns, k + LANES + i, count);
            store_words(step + i * LANES, rounded_words(low, high, factor));
        }
        for (size_t i = 0; i < 2 * STEP_PAIRS; i += 2) {
            pairs += dot_words(load_words(step + i * LANES), load_words(step + (i + 1) * LANES));
        }
    }
    store_words(group + SCALE_WORD * LANES, (words)level_size(unit, levels, total));
    store_words(group + CORRECTION_WORD * LANES, -pairs);
}

/* Where a strip has the group of `column`, for the part that begins at `start` and has `count` values. */
CK_INLINE size_t group_offset(size_t start, size_t part, size_t count, size_t column) {
    return start / part * CK_INT16_STRIP * ck_int16_record(part) + column * ck_int16_record(count);
}

static void round_panel(const float *panel, size_t depth, size_t column, uint32_t *strip) {
    const size_t part = ck_int16_part(depth);
    for (size_t start = 0; start < depth; start += part) {
        const size_t count = fewer(depth - start, part);
        for (size_t lane = 0; lane < CK_PANEL; lane += LANES) {
            round_column_part(panel + start * CK_PANEL + lane, count, strip + group_offset(start, part, count, column + lane));
        }
    }
}

static void restore_panel(const uint32_t *strip, size_t depth, size_t column, float *panel) {
    const size_t part = ck_int16_part(depth);
    for (size_t start = 0; start < depth; start += part) {
        const size_t count = fewer(depth - start, part);
        for (size_t lane = 0; lane < CK_PANEL; lane += LANES) {
            const uint32_t *group = strip + group_offset(start, part, count, column + lane);
            const v16 scale = (v16)load_words(group + SCALE_WORD * LANES);
            for (size_t k = 0; k < count; k++) {
                const words both = load_words(group + (FIRST_WORD + k / CK_INT16_STEP * LANES + k % LANES) * LANES);
                const i16 number = (i16)(k % CK_INT16_STEP < LANES ? both << 16 : both) >> 16;
                store(panel + (start + k) * CK_PANEL + lane, __builtin_convertvector(number, v16) * scale);
            }
        }
    }
}
