/* The table of one tier's kernels; the functions are those of CKernels.h without the tier. */
#ifndef CK_KERNELS_H
#define CK_KERNELS_H

#include "CKernels.h"

typedef struct {
    void (*gemm)(const ck_product *);
    void (*round_rows)(const float *, size_t, size_t, size_t, int, ck_int16_rows);
    void (*round_panel)(const float *, size_t, size_t, uint32_t *);
    void (*restore_panel)(const uint32_t *, size_t, size_t, float *);
    void (*multiply_strip)(const ck_int16_strip *, const ck_product *);
    void (*gather)(const ck_window *, const float *, size_t, size_t, float *, size_t);
    void (*winograd_input)(const ck_winograd *, const float *, size_t, size_t, float *, size_t, size_t);
    void (*winograd_weights)(const ck_winograd *, const float *, float *, size_t);
    void (*winograd_output)(const ck_winograd *, const ck_winograd_block *);
    void (*winograd_results)(const ck_winograd *, const ck_winograd_block *, size_t, const float *, size_t);
    void (*winograd_frames_output)(const ck_winograd *, const ck_winograd_frames *);
    void (*pool)(const ck_volume *, const float *, size_t, size_t, int, float *, size_t);
    void (*depthwise)(const ck_volume *, const float *, const float *, const float *, const float *, size_t, size_t,
                      float *);
    void (*stem_input)(const ck_stem *, const float *, size_t, size_t, float *, size_t);
    void (*stem_weights)(const ck_volume *, const ck_stem *, const float *, float *, size_t);
    void (*stem_output)(const ck_stem *, const ck_stem_block *);
    void (*pack_keys)(const float *, size_t, size_t, size_t, size_t, float *);
    void (*attention)(const ck_attention_block *);
    void (*temporal_attention)(const ck_temporal_block *);
    void (*region_align)(const ck_region *, float *);
    void (*channel_sums)(const float *, size_t, size_t, double *);
    void (*scale_shift)(const float *, size_t, size_t, const float *, const float *, int, float *);
    void (*scale_shift_add)(const float *, size_t, size_t, const float *, const float *, int, const float *, float *);
    void (*layer_norm)(const float *, size_t, size_t, double, const float *, const float *, float *);
    void (*combine)(const float *, float, const float *, float, size_t, float *);
    void (*multiply)(const float *, float, size_t, float *);
    void (*activate)(const float *, int, size_t, float *);
    void (*add_row)(const float *, const float *, size_t, size_t, float *);
    void (*transpose)(const float *, size_t, size_t, size_t, float *, size_t);
    void (*rotate)(float *, size_t, size_t, size_t, const float *, const float *);
    void (*multiply_rows)(const float *, size_t, const float *, size_t, size_t, size_t, float *, size_t);
    void (*mix_rows)(const float *, size_t, const float *, size_t, const float *, size_t, size_t, size_t, float *,
                     size_t);
    void (*resize_rows)(const ck_resize *, const float *, size_t, size_t, float *);
    void (*warp)(const ck_warp_shape *, const float *, const float *, size_t, size_t, float *);
    void (*lookup)(const ck_lookup_shape *, const float *, const float *, size_t, size_t, float *);
    void (*correlate)(const ck_lookup_shape *, const float *, size_t, const float *, const float *, size_t, size_t,
                      float *);
    void (*convex_upsample)(const float *, const float *, size_t, size_t, size_t, size_t, size_t, float *);
    double (*add_softmax)(const double *, size_t, double *, double *);
    double (*squared_distance)(const double *, const double *, size_t);
    size_t (*byte_differences)(const uint8_t *, const uint8_t *, size_t);
    size_t (*byte_squares)(const uint8_t *, const uint8_t *, size_t);
    void (*rgb_from_yuv420)(const ck_yuv420 *, const ck_yuv_factors *, uint8_t *);
    void (*yuv420_from_rgb)(const uint8_t *, const ck_yuv420 *);
    void (*resample)(const ck_resampling *, size_t, size_t, float *, float *);
    void (*resample_bytes)(const ck_resampling *, size_t, size_t, int32_t *, uint8_t *);
    void (*similarity)(const uint8_t *, const uint8_t *, size_t, size_t, size_t, const double *, double *, double *);
    double (*peak)(size_t, float *);
} ck_kernels;

extern const ck_kernels ck_portable, ck_avx2, ck_avx512;

/* With two, eight tiles suffice to fetch a part of the weights. */
enum { CK_TILE_PREFETCHES = 2 };

/* c (+)= one part of the rows at a, times that of the groups of columns at w. */
typedef struct {
    const uint32_t *a, *w;
    size_t a_stride, steps;
    float *c;
    size_t c_stride;
    int accumulate;
    /* Memory to prefetch meanwhile, CK_TILE_PREFETCHES times `pace` bytes for every step and group. It need not exist. */
    uintptr_t ahead;
    size_t pace;
} ck_int16_tile;

/* The tiles of one of ck_int16_instructions: the largest, and the functions [rows - 1][groups - 1]. */
enum { CK_MOST_TILE_ROWS = 6, CK_MOST_TILE_GROUPS = 4 };
typedef struct {
    size_t rows, groups;
    void (*multiply[CK_MOST_TILE_ROWS * CK_MOST_TILE_GROUPS])(const ck_int16_tile *);
} ck_int16_tiles;

extern const ck_int16_tiles ck_portable_tiles, ck_avx2_tiles, ck_avx512_tiles, ck_vnni_tiles, ck_paired_tiles;

const ck_int16_tiles *ck_tiles_of(int instructions);

#endif
