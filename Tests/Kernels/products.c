/*
 * Products, attention and Winograd convolutions of random shapes must have the same bits in the AVX-512 tier as in the
 * AVX2 tier, which cuts them into other tiles. The Swift tests compare the AVX2 tier with reference values.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "kernels.h"

enum { CASES = 600, ARENA_FLOATS = 2 << 20, GUARD_BYTES = 1 << 20 };
/* Kernels may be called from any thread, so they must get by with a small stack. */
enum { STACK_BYTES = 128 << 10 };
/* Columns after each row of a result, which must stay untouched. */
enum { MARGIN = 3 };

/* The ends of arenas. Operands are placed right before them, so that an access past an operand crashes. */
static float *inputs_end, *weights_end, *scratch_end, *strip_end, *expected_end, *found_end;

static float *arena_end(float scale) {
    const size_t bytes = ARENA_FLOATS * sizeof(float);
    float *x = mmap(0, bytes + GUARD_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (x == MAP_FAILED || mprotect(x, bytes, PROT_READ | PROT_WRITE) != 0) {
        perror("error: cannot map memory for the operands");
        exit(1);
    }
    for (size_t i = 0; i < ARENA_FLOATS; i++) x[i] = scale * (float)(drand48() - 0.5);
    return x + ARENA_FLOATS;
}

static size_t between(size_t lowest, size_t highest) { return lowest + (size_t)lrand48() % (highest - lowest + 1); }

static int one_in(size_t count) { return between(1, count) == 1; }

/* Half of the sizes lie at or next to a multiple of a vector, where the kernels switch paths. */
static size_t size_up_to(size_t highest) {
    return one_in(2) ? between(1, highest) : 16 * between(1, highest / 16) + between(0, 2) - 1;
}

static size_t panel_count(size_t columns) { return (columns + CK_PANEL - 1) / CK_PANEL; }

/* Filled with a huge number, so that one tier cannot pass with what the other left behind. */
static float *blank(float *end, size_t count) { return memset(end - count, 0x7f, count * sizeof(float)); }

static void require_same_bits(const char *kernel, size_t rows, size_t depth, size_t columns, size_t count) {
    const float *expected = expected_end - count, *found = found_end - count;
    for (size_t i = 0; i < count; i++) {
        if (memcmp(expected + i, found + i, sizeof(float)) == 0 && !__builtin_isnan(found[i])) continue;
        fprintf(stderr, "error: %s of %zu rows, depth %zu and %zu columns: output %zu is %.9g with AVX-512, but %.9g with AVX2\n",
                kernel, rows, depth, columns, i, found[i], expected[i]);
        exit(1);
    }
}

static void check_product(size_t rows) {
    const int gated = one_in(5);
    const size_t runs = one_in(4) ? between(2, 7) : 1;
    const size_t run = one_in(50) ? 0 : size_up_to((one_in(2) ? 2500 : 200) / runs), depth = runs * run;
    const size_t columns = size_up_to(350), panels = panel_count(gated ? 2 * columns : columns);
    const size_t a_stride = ck_row_stride(run), count = rows * (columns + MARGIN);
    ck_product product = {
        .rows = rows, .depth = depth, .columns = columns,
        .a = inputs_end - (runs * rows - 1) * a_stride - run, .a_stride = a_stride, .runs = runs, .a_run = rows * a_stride,
        .panels = weights_end - panels * depth * CK_PANEL, .last_panel = panels,
        .y = blank(expected_end, count), .y_stride = columns + MARGIN,
        .epilogue = {.gated = gated, .residual_stride = columns, .activation = (int)between(CK_NONE, CK_TANH_GELU)}};
    if (one_in(2)) product.epilogue.bias = weights_end - panels * CK_PANEL;
    if (one_in(2)) product.epilogue.residual = inputs_end - rows * columns;
    /* As when threads share the panels. */
    if (one_in(3)) product.first_panel = between(0, panels - 1);
    if (one_in(3)) product.last_panel = between(product.first_panel, panels);
    ck_avx2.gemm(&product);
    product.y = blank(found_end, count);
    ck_avx512.gemm(&product);
    require_same_bits("product", rows, depth, columns, count);
}

static void check_attention(size_t rows) {
    const size_t size = size_up_to(170), keys = size_up_to(600);
    const size_t count = rows * (size + MARGIN), scratch = ck_attention_scratch(size);
    ck_attention_block block = {
        .rows = rows, .size = size, .total = keys, .causal = one_in(4), .scale = 0.5f,
        .queries = inputs_end - rows * size, .query_stride = size,
        .keys = weights_end - panel_count(keys) * size * CK_PANEL,
        .values = inputs_end - panel_count(size) * keys * CK_PANEL,
        .y = blank(expected_end, count), .y_stride = size + MARGIN, .scratch = blank(scratch_end, scratch)};
    ck_avx2.attention(&block);
    block.y = blank(found_end, count);
    block.scratch = blank(scratch_end, scratch);
    ck_avx512.attention(&block);
    require_same_bits("attention", rows, size, keys, count);
}

/* The image is one row of tiles. */
static void check_winograd(size_t tiles) {
    const size_t channels = size_up_to(130), columns = size_up_to(130), panels = panel_count(columns);
    const ck_winograd shape = {
        .height = 4, .width = 4 * tiles, .channels = channels, .top = 1, .left = 1,
        .output_height = 4, .output_width = 4 * tiles};
    const size_t positions = ck_winograd_positions(&shape), count = shape.height * shape.width * (columns + MARGIN);
    const size_t v_stride = ck_row_stride(channels), u_plane = panels * channels * CK_PANEL;
    const size_t scratch = positions * ck_winograd_plane((tiles + 1) / 2 * 2, panels * CK_PANEL);
    ck_winograd_block block = {
        .count = tiles, .last_panel = panels, .columns = columns,
        .v = inputs_end - positions * tiles * v_stride, .v_stride = v_stride, .v_plane = tiles * v_stride,
        .u = weights_end - positions * u_plane, .u_plane = u_plane,
        .y = blank(expected_end, count), .y_stride = columns + MARGIN, .scratch = blank(scratch_end, scratch)};
    ck_avx2.winograd_output(&shape, &block);
    block.y = blank(found_end, count);
    block.scratch = blank(scratch_end, scratch);
    ck_avx512.winograd_output(&shape, &block);
    require_same_bits("Winograd convolution", tiles, channels, columns, count);
}

static void multiply_in_int16(int tier, int instructions, size_t rows, size_t depth, size_t columns, float *c) {
    const ck_kernels *kernels = tier == CK_AVX512 ? &ck_avx512 : &ck_avx2;
    const size_t record = ck_int16_record(ck_int16_part(depth)), size = ck_int16_parts(depth) * rows * record;
    const ck_int16_rows a = {(uint32_t *)blank(scratch_end, size), record, rows * record};
    uint32_t *strip = (uint32_t *)blank(strip_end, ck_int16_strip_size(depth));
    kernels->round_rows(inputs_end - rows * depth, depth, rows, depth, 0, a);
    for (size_t panel = 0; panel < panel_count(columns); panel++) {
        kernels->round_panel(weights_end - (panel + 1) * depth * CK_PANEL, depth, panel * CK_PANEL, strip);
    }
    kernels->multiply_strip(&(ck_int16_strip){
        .instructions = instructions, .rows = rows, .depth = depth, .columns = columns,
        .a = a, .weights = strip, .c = c, .c_stride = CK_INT16_STRIP}, 0);
}

static void check_int16(size_t rows) {
    const size_t depth = size_up_to(one_in(2) ? 1500 : 100), columns = between(1, CK_INT16_STRIP);
    const size_t count = rows * CK_INT16_STRIP;
    multiply_in_int16(CK_AVX2, CK_INT16_AVX2, rows, depth, columns, blank(expected_end, count));
    for (int instructions = CK_INT16_AVX512; instructions <= CK_INT16_PAIRED; instructions++) {
        multiply_in_int16(CK_AVX512, instructions, rows, depth, columns, blank(found_end, count));
        const char *kernel = instructions == CK_INT16_PAIRED ? "paired int16 product" : "int16 product";
        require_same_bits(kernel, rows, depth, columns, count);
    }
}

static void *check_all(void *unused) {
    for (size_t i = 0; i < CASES; i++) {
        const size_t rows = 1 + i % CK_BLOCK_ROWS;
        check_product(rows);
        check_int16(rows);
        check_attention(rows);
        check_winograd(rows);
    }
    return unused;
}

int main(void) {
    srand48(1);
    inputs_end = arena_end(2);
    weights_end = arena_end(0.2f);
    scratch_end = arena_end(0);
    strip_end = arena_end(0);
    expected_end = arena_end(0);
    found_end = arena_end(0);

    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    /* A large array on the stack would leap over the usual guard of one page. */
    pthread_attr_setguardsize(&attributes, GUARD_BYTES);
    pthread_t thread;
    const int error = pthread_create(&thread, &attributes, check_all, 0);
    if (error) {
        fprintf(stderr, "error: cannot start a thread: %s\n", strerror(error));
        return 1;
    }
    pthread_join(thread, 0);
    printf("AVX-512 and AVX2 give the same bits for %d shapes each of products in fp32 and int16, attention and Winograd convolutions\n",
           CASES);
    return 0;
}
