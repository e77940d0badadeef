#pragma once
/* Largest value and mean under a window. */
#include "functions.h"

enum { POOLED_VECTORS = CK_REGISTERS / 8 };

/* The taps of a window that lie inside along one axis: begin ..< end, counted from the axis's start. */
typedef struct {
    size_t begin, end;
} pool_range;

CK_INLINE pool_range pool_taps(size_t output, size_t stride, size_t before, size_t kernel, size_t extent) {
    const ptrdiff_t start = (ptrdiff_t)(output * stride) - (ptrdiff_t)before;
    const ptrdiff_t end = start + (ptrdiff_t)kernel;
    return (pool_range){start < 0 ? 0 : (size_t)start, end > (ptrdiff_t)extent ? extent : (size_t)end};
}

/* The window of one output pixel. */
typedef struct {
    const ck_volume *shape;
    const float *video;
    pool_range t, y, x;
} pool_window;

/* `vectors` vectors of channels from c on, each of `part` lanes. Several at once do not wait for each other. */
CK_INLINE void pool_channels(const pool_window *w, size_t c, const int vectors, size_t part, const int average, float *to) {
    const size_t channels = w->shape->channels, line = w->shape->width * channels, frame = w->shape->height * line;
    v16 values[POOLED_VECTORS];
    UNROLLED for (int v = 0; v < vectors; v++) values[v] = average ? splat(0.0f) : splat(-__builtin_inff());
    for (size_t i = w->t.begin; i < w->t.end; i++) {
        for (size_t j = w->y.begin; j < w->y.end; j++) {
            const float *from = w->video + i * frame + j * line + w->x.begin * channels + c;
#pragma clang loop unroll(disable)
            for (size_t k = w->x.begin; k < w->x.end; k++, from += channels) {
                UNROLLED for (int v = 0; v < vectors; v++) {
                    const v16 next = part == LANES ? load(from + v * LANES) : load_part(from, part);
                    /* Not-a-number stays: it is never larger, so it is asked for by itself. */
                    values[v] = average ? values[v] + next : next != next ? next : larger(next, values[v]);
                }
            }
        }
    }
    const float count = (float)((w->t.end - w->t.begin) * (w->y.end - w->y.begin) * (w->x.end - w->x.begin));
    UNROLLED for (int v = 0; v < vectors; v++) {
        const v16 value = average ? values[v] / splat(count) : values[v];
        if (part == LANES) {
            store(to + c + v * LANES, value);
        } else {
            store_part(to + c, value, part);
        }
    }
}

CK_INLINE void pool_pixel(const pool_window *w, const int average, float *to) {
    const size_t channels = w->shape->channels;
    size_t c = 0;
    for (; c + POOLED_VECTORS * LANES <= channels; c += POOLED_VECTORS * LANES) {
        pool_channels(w, c, POOLED_VECTORS, LANES, average, to);
    }
    for (; c + LANES <= channels; c += LANES) pool_channels(w, c, 1, LANES, average, to);
    if (c < channels) pool_channels(w, c, 1, channels - c, average, to);
}

static void pool(const ck_volume *s, const float *videos, size_t first, size_t rows, int average, float *y,
                 size_t y_stride) {
    const size_t plane = s->output_height * s->output_width, each = s->output_frames * plane;
    for (size_t i = 0; i < rows; i++) {
        const size_t pixel = (first + i) % each;
        const float *video = videos + (first + i) / each * s->frames * s->height * s->width * s->channels;
        const pool_range t = pool_taps(pixel / plane, s->stride_frames, s->front, s->kernel_frames, s->frames);
        const pool_range row = pool_taps(pixel % plane / s->output_width, s->stride_height, s->top,
                                         s->kernel_height, s->height);
        const pool_range column =
            pool_taps(pixel % s->output_width, s->stride_width, s->left, s->kernel_width, s->width);
        const pool_window window = {s, video, t, row, column};
        if (average) {
            pool_pixel(&window, 1, y + i * y_stride);
        } else {
            pool_pixel(&window, 0, y + i * y_stride);
        }
    }
}
