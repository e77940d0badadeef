/* Products in int16 (int16_rounding.h, int16_strip.h, int16_tile.h). Only CKernels.h includes this, after `ck_product`. */
#ifndef CKERNELS_INT16_H
#define CKERNELS_INT16_H

/*
 * The depth of a row, or of a column of weights, is cut into parts of at most 320 values. Each part is scaled by its own
 * length and rounded to int16, so that no sum of products can leave int32. The sums of the parts are added in Float32.
 * A part that has an infinity or a NaN makes all its sums NaN.
 *
 * A rounded part is a record of 32-bit words: its scale, a correction for the paired tile, and 16 words for every step of 32
 * values. Word i of a step has the values i and 16 + i; the last step is filled with zeros. The records of 16 columns form a
 * group [word][16], and a strip has 64 columns as [part][group].
 *
 * The length of parts and their scaling define the results of the precision `int16`. Stored videos and features depend on them.
 */
enum { CK_INT16_STEP = 32, CK_INT16_LONGEST_PART = 320, CK_INT16_HEADER = 2, CK_INT16_STRIP = 64 };

static inline size_t ck_int16_parts(size_t depth) { return (depth + CK_INT16_LONGEST_PART - 1) / CK_INT16_LONGEST_PART; }

/* Values in every part but the last, which may have fewer. depth is above 0. */
static inline size_t ck_int16_part(size_t depth) {
    const size_t steps = (depth + CK_INT16_STEP - 1) / CK_INT16_STEP, parts = ck_int16_parts(depth);
    return (steps + parts - 1) / parts * CK_INT16_STEP;
}

/* Words of the record of a part with this many values. */
static inline size_t ck_int16_record(size_t values) {
    return CK_INT16_HEADER + (values + CK_INT16_STEP - 1) / CK_INT16_STEP * (CK_INT16_STEP / 2);
}

/* Words of a strip. */
static inline size_t ck_int16_strip_size(size_t depth) {
    return CK_INT16_STRIP * (ck_int16_record(depth) + (ck_int16_parts(depth) - 1) * CK_INT16_HEADER);
}

/* What the tiles multiply with. All give the same sums. The first three are those of the tiers; the others need VNNI. */
enum ck_int16_instructions { CK_INT16_PORTABLE = 0, CK_INT16_AVX2, CK_INT16_AVX512, CK_INT16_VNNI, CK_INT16_PAIRED };

/* Nonzero if the processor has AVX-512 with VNNI, and if the paired tile is known to be faster on it. */
int ck_has_vnni(void);
int ck_prefers_paired(void);

/* Rounded rows: a record is at records + row * row_stride + part * part_stride. */
typedef struct {
    uint32_t *records;
    size_t row_stride, part_stride;
} ck_int16_rows;

/* Unless the rows are cached, those that follow them in memory are prefetched. */
void ck_round_rows(int tier, const float *x, size_t x_stride, size_t rows, size_t depth, int are_cached, ck_int16_rows to);

/* A panel [depth][32] to the columns of a strip from `column` (0 or 32) on, and the values that those stand for. */
void ck_round_panel(int tier, const float *panel, size_t depth, size_t column, uint32_t *strip);
void ck_restore_panel(int tier, const uint32_t *strip, size_t depth, size_t column, float *panel);

/* c [rows][columns] = (accumulate ? c : 0) + a * the first columns of a strip. c is written in whole vectors. rows > 0. */
typedef struct {
    int instructions;
    size_t rows, depth, columns;
    ck_int16_rows a;
    const uint32_t *weights;
    float *c;
    size_t c_stride;
    int accumulate;
} ck_int16_strip;

/*
 * With a result, c is only scratch, and the sums go through the result's epilogue to its y. The result names the strip's
 * panels; its factors are not read.
 */
void ck_multiply_strip(int tier, const ck_int16_strip *strip, const ck_product *result);

#endif
