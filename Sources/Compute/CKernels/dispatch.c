/* Which instruction set this processor has, and the kernels of the tier that a caller asks for. */
#include "kernels.h"

#if defined(__x86_64__)
#include <cpuid.h>

/* The processor is asked directly, because `__builtin_cpu_supports` finds no features on those of a vendor that it does not know. */
typedef struct {
    int tier;
    int has_vnni;
} processor;

static int has_all(unsigned bits, unsigned wanted) { return (bits & wanted) == wanted; }

static processor ask_processor(void) {
    /* The bits of XCR0 say which registers the operating system saves. */
    enum { SAVES_YMM = 0x06, SAVES_ZMM = 0xe6 };
    const processor portable = {CK_PORTABLE, 0};
    unsigned basic, extended, further, saved, unused;
    if (!__get_cpuid(1, &unused, &unused, &basic, &unused) || !has_all(basic, bit_OSXSAVE | bit_AVX | bit_FMA)) return portable;
    if (!__get_cpuid_count(7, 0, &unused, &extended, &further, &unused)) return portable;
    __asm__("xgetbv" : "=a"(saved), "=d"(unused) : "c"(0));
    if (!has_all(saved, SAVES_YMM) || !has_all(extended, bit_AVX2)) return portable;
    if (!has_all(saved, SAVES_ZMM) || !has_all(extended, bit_AVX512F | bit_AVX512VL | bit_AVX512BW | bit_AVX512DQ)) {
        return (processor){CK_AVX2, 0};
    }
    return (processor){CK_AVX512, has_all(further, bit_AVX512VNNI)};
}

/* Asking is slow in a virtual machine, so it is done once, when the program starts. */
static processor this_processor;

__attribute__((constructor)) static void find_processor(void) { this_processor = ask_processor(); }

int ck_best_tier(void) { return this_processor.tier; }

int ck_has_vnni(void) { return this_processor.has_vnni; }

int ck_prefers_paired(void) {
    enum { ZEN_5 = 0x1a };
    unsigned version, unused;
    if (!ck_has_vnni() || !__builtin_cpu_is("amd") || !__get_cpuid(1, &version, &unused, &unused, &unused)) return 0;
    const unsigned family = (version >> 8 & 0xf) + (version >> 20 & 0xff);
    return family >= ZEN_5;
}

const ck_int16_tiles *ck_tiles_of(int instructions) {
    static const ck_int16_tiles *const all[] = {
        &ck_portable_tiles, &ck_avx2_tiles, &ck_avx512_tiles, &ck_vnni_tiles, &ck_paired_tiles};
    return all[instructions];
}

static const ck_kernels *kernels(int tier) {
    return tier >= CK_AVX512 ? &ck_avx512 : tier == CK_AVX2 ? &ck_avx2 : &ck_portable;
}
#else
int ck_best_tier(void) { return CK_PORTABLE; }

int ck_has_vnni(void) { return 0; }

int ck_prefers_paired(void) { return 0; }

const ck_int16_tiles *ck_tiles_of(int instructions) {
    (void)instructions;
    return &ck_portable_tiles;
}

static const ck_kernels *kernels(int tier) {
    (void)tier;
    return &ck_portable;
}
#endif

void ck_gemm(int tier, const ck_product *product) { kernels(tier)->gemm(product); }

void ck_round_rows(int tier, const float *x, size_t x_stride, size_t rows, size_t depth, int are_cached, ck_int16_rows to) {
    kernels(tier)->round_rows(x, x_stride, rows, depth, are_cached, to);
}

void ck_round_panel(int tier, const float *panel, size_t depth, size_t column, uint32_t *strip) {
    kernels(tier)->round_panel(panel, depth, column, strip);
}

void ck_restore_panel(int tier, const uint32_t *strip, size_t depth, size_t column, float *panel) {
    kernels(tier)->restore_panel(strip, depth, column, panel);
}

void ck_multiply_strip(int tier, const ck_int16_strip *strip, const ck_product *result) {
    kernels(tier)->multiply_strip(strip, result);
}

void ck_gather(int tier, const ck_window *window, const float *images, size_t first, size_t rows, float *a,
               size_t a_stride) {
    kernels(tier)->gather(window, images, first, rows, a, a_stride);
}

void ck_winograd_input(int tier, const ck_winograd *shape, const float *images, size_t first, size_t count,
                       float *v, size_t v_stride, size_t v_plane) {
    kernels(tier)->winograd_input(shape, images, first, count, v, v_stride, v_plane);
}

void ck_winograd_weights(int tier, const ck_winograd *shape, const float *panel, float *u, size_t u_plane) {
    kernels(tier)->winograd_weights(shape, panel, u, u_plane);
}

void ck_winograd_output(int tier, const ck_winograd *shape, const ck_winograd_block *block) {
    kernels(tier)->winograd_output(shape, block);
}

void ck_winograd_results(int tier, const ck_winograd *shape, const ck_winograd_block *block, size_t tile,
                         const float *m, size_t plane) {
    kernels(tier)->winograd_results(shape, block, tile, m, plane);
}

void ck_winograd_frames_output(int tier, const ck_winograd *shape, const ck_winograd_frames *block) {
    kernels(tier)->winograd_frames_output(shape, block);
}

void ck_pool(int tier, const ck_volume *volume, const float *videos, size_t first, size_t rows, int average,
             float *y, size_t y_stride) {
    kernels(tier)->pool(volume, videos, first, rows, average, y, y_stride);
}

void ck_depthwise(int tier, const ck_volume *volume, const float *videos, const float *weights, const float *bias,
                  const float *residual, size_t first, size_t rows, float *y) {
    kernels(tier)->depthwise(volume, videos, weights, bias, residual, first, rows, y);
}

void ck_stem_input(int tier, const ck_stem *stem, const float *phases, size_t first, size_t count, float *v,
                   size_t v_plane) {
    kernels(tier)->stem_input(stem, phases, first, count, v, v_plane);
}

void ck_stem_weights(int tier, const ck_volume *volume, const ck_stem *stem, const float *panel, float *u,
                     size_t u_plane) {
    kernels(tier)->stem_weights(volume, stem, panel, u, u_plane);
}

void ck_stem_output(int tier, const ck_stem *stem, const ck_stem_block *block) {
    kernels(tier)->stem_output(stem, block);
}

void ck_pack_keys(int tier, const float *keys, size_t stride, size_t count, size_t size, size_t position,
                  float *panels) {
    kernels(tier)->pack_keys(keys, stride, count, size, position, panels);
}

void ck_attention(int tier, const ck_attention_block *block) { kernels(tier)->attention(block); }

void ck_temporal_attention(int tier, const ck_temporal_block *block) {
    kernels(tier)->temporal_attention(block);
}

void ck_region_align(int tier, const ck_region *region, float *y) { kernels(tier)->region_align(region, y); }

void ck_channel_sums(int tier, const float *x, size_t pixels, size_t channels, double *sums) {
    kernels(tier)->channel_sums(x, pixels, channels, sums);
}

void ck_scale_shift(int tier, const float *x, size_t rows, size_t channels, const float *scale,
                    const float *shift, int activation, float *y) {
    kernels(tier)->scale_shift(x, rows, channels, scale, shift, activation, y);
}

void ck_scale_shift_add(int tier, const float *x, size_t rows, size_t channels, const float *scale,
                        const float *shift, int activation, const float *residual, float *y) {
    kernels(tier)->scale_shift_add(x, rows, channels, scale, shift, activation, residual, y);
}

void ck_layer_norm(int tier, const float *x, size_t rows, size_t width, double epsilon, const float *weight,
                   const float *bias, float *y) {
    kernels(tier)->layer_norm(x, rows, width, epsilon, weight, bias, y);
}

void ck_combine(int tier, const float *x, float a, const float *z, float b, size_t count, float *y) {
    kernels(tier)->combine(x, a, z, b, count, y);
}

void ck_multiply(int tier, const float *x, float factor, size_t count, float *y) {
    kernels(tier)->multiply(x, factor, count, y);
}

void ck_activate(int tier, const float *x, int activation, size_t count, float *y) {
    kernels(tier)->activate(x, activation, count, y);
}

void ck_add_row(int tier, const float *x, const float *term, size_t rows, size_t width, float *y) {
    kernels(tier)->add_row(x, term, rows, width, y);
}

void ck_transpose(int tier, const float *x, size_t x_stride, size_t rows, size_t columns, float *y,
                  size_t y_stride) {
    kernels(tier)->transpose(x, x_stride, rows, columns, y, y_stride);
}

void ck_rotate(int tier, float *x, size_t stride, size_t rows, size_t pairs, const float *cosines,
               const float *sines) {
    kernels(tier)->rotate(x, stride, rows, pairs, cosines, sines);
}

void ck_multiply_rows(int tier, const float *x, size_t x_stride, const float *z, size_t z_stride, size_t rows,
                      size_t width, float *y, size_t y_stride) {
    kernels(tier)->multiply_rows(x, x_stride, z, z_stride, rows, width, y, y_stride);
}

void ck_mix_rows(int tier, const float *x, size_t x_stride, const float *q, size_t q_stride, const float *z,
                 size_t z_stride, size_t rows, size_t width, float *y, size_t y_stride) {
    kernels(tier)->mix_rows(x, x_stride, q, q_stride, z, z_stride, rows, width, y, y_stride);
}

void ck_resize_rows(int tier, const ck_resize *shape, const float *image, size_t first, size_t rows, float *y) {
    kernels(tier)->resize_rows(shape, image, first, rows, y);
}

void ck_warp(int tier, const ck_warp_shape *shape, const float *image, const float *flow, size_t first, size_t count,
             float *y) {
    kernels(tier)->warp(shape, image, flow, first, count, y);
}

void ck_lookup(int tier, const ck_lookup_shape *shape, const float *maps, const float *flow, size_t first,
               size_t count, float *y) {
    kernels(tier)->lookup(shape, maps, flow, first, count, y);
}

void ck_correlate(int tier, const ck_lookup_shape *shape, const float *queries, size_t channels, const float *targets,
                  const float *flow, size_t first, size_t count, float *y) {
    kernels(tier)->correlate(shape, queries, channels, targets, flow, first, count, y);
}

void ck_convex_upsample(int tier, const float *mask, const float *flow, size_t height, size_t width, size_t factor,
                        size_t first, size_t rows, float *y) {
    kernels(tier)->convex_upsample(mask, flow, height, width, factor, first, rows, y);
}

double ck_peak(int tier, size_t rounds, float *sink) { return kernels(tier)->peak(rounds, sink); }

double ck_add_softmax(int tier, const double *logits, size_t count, double *scratch, double *marginal) {
    return kernels(tier)->add_softmax(logits, count, scratch, marginal);
}

double ck_squared_distance(int tier, const double *a, const double *b, size_t count) {
    return kernels(tier)->squared_distance(a, b, count);
}

size_t ck_byte_differences(int tier, const uint8_t *a, const uint8_t *b, size_t count) {
    return kernels(tier)->byte_differences(a, b, count);
}

size_t ck_byte_squares(int tier, const uint8_t *a, const uint8_t *b, size_t count) {
    return kernels(tier)->byte_squares(a, b, count);
}

void ck_rgb_from_yuv420(int tier, const ck_yuv420 *image, const ck_yuv_factors *factors, uint8_t *rgb) {
    kernels(tier)->rgb_from_yuv420(image, factors, rgb);
}

void ck_yuv420_from_rgb(int tier, const uint8_t *rgb, const ck_yuv420 *image) {
    kernels(tier)->yuv420_from_rgb(rgb, image);
}

void ck_resample(int tier, const ck_resampling *shape, size_t first, size_t rows, float *scratch, float *y) {
    kernels(tier)->resample(shape, first, rows, scratch, y);
}

void ck_resample_bytes(int tier, const ck_resampling *shape, size_t first, size_t rows, int32_t *scratch, uint8_t *y) {
    kernels(tier)->resample_bytes(shape, first, rows, scratch, y);
}

void ck_similarity(int tier, const uint8_t *x, const uint8_t *y, size_t width, size_t first, size_t rows,
                   const double *window, double *scratch, double *terms) {
    kernels(tier)->similarity(x, y, width, first, rows, window, scratch, terms);
}
