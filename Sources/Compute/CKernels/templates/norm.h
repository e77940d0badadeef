#pragma once
/* Sums for group normalisation, its application, and layer normalisation. */
#include "functions.h"

CK_INLINE d8 widened(const float *p) { return __builtin_convertvector(*(const v8u *)p, d8); }

CK_INLINE double sum_wide(d8 x) {
    return ((x[0] + x[4]) + (x[2] + x[6])) + ((x[1] + x[5]) + (x[3] + x[7]));
}

/* Adds to the sums and squares of `vectors` times eight channels, which stay in registers. */
CK_INLINE void sum_channels(const float *x, size_t pixels, size_t channels, const int vectors, double *sums,
                            double *squares) {
    d8 sum[4], square[4];
    UNROLLED for (int v = 0; v < vectors; v++) {
        sum[v] = *(const d8u *)(sums + 8 * v);
        square[v] = *(const d8u *)(squares + 8 * v);
    }
    for (size_t pixel = 0; pixel < pixels; pixel++, x += channels) {
        UNROLLED for (int v = 0; v < vectors; v++) {
            if (v % 2 == 0) __builtin_prefetch(x + pixels * channels + 8 * v, 0, INTO_L2);
            const d8 value = widened(x + 8 * v);
            sum[v] += value;
            square[v] += value * value;
        }
    }
    UNROLLED for (int v = 0; v < vectors; v++) {
        *(d8u *)(sums + 8 * v) = sum[v];
        *(d8u *)(squares + 8 * v) = square[v];
    }
}

static void channel_sums(const float *x, size_t pixels, size_t channels, double *sums) {
    /* A few pixels at a time, so that memory is read nearly in order. Every sum still runs over the pixels in theirs. */
    enum { PIXELS = 16, VECTORS = CK_REGISTERS / 8 };
    double *squares = sums + channels;
    memset(sums, 0, 2 * channels * sizeof(double));
    for (size_t first = 0; first < pixels; first += PIXELS) {
        const float *from = x + first * channels;
        const size_t count = fewer(pixels - first, PIXELS);
        size_t c = 0;
        for (; c + 8 * VECTORS <= channels; c += 8 * VECTORS) {
            sum_channels(from + c, count, channels, VECTORS, sums + c, squares + c);
        }
        for (; c + 8 <= channels; c += 8) sum_channels(from + c, count, channels, 1, sums + c, squares + c);
    }
    for (size_t c = channels / 8 * 8; c < channels; c++) {
        for (size_t pixel = 0; pixel < pixels; pixel++) {
            const double value = x[pixel * channels + c];
            sums[c] += value;
            squares[c] += value * value;
        }
    }
}

CK_INLINE void scale_shift_all(const float *x, size_t rows, size_t channels, const float *scale,
                               const float *shift, const int activation, float *y) {
    for (size_t row = 0; row < rows; row++) {
        const float *p = x + row * channels;
        float *to = y + row * channels;
        size_t c = 0;
        for (; c + LANES <= channels; c += LANES) {
            store(to + c, activated(multiply_add(load(p + c), load(scale + c), load(shift + c)), activation));
        }
        if (c < channels) {
            const size_t rest = channels - c;
            const v16 value = multiply_add(load_part(p + c, rest), load_part(scale + c, rest),
                                           load_part(shift + c, rest));
            store_part(to + c, activated(value, activation), rest);
        }
    }
}

static void scale_shift(const float *x, size_t rows, size_t channels, const float *scale, const float *shift,
                        int activation, float *y) {
    switch (activation) {
    case CK_RELU: scale_shift_all(x, rows, channels, scale, shift, CK_RELU, y); break;
    case CK_SILU: scale_shift_all(x, rows, channels, scale, shift, CK_SILU, y); break;
    case CK_GELU: scale_shift_all(x, rows, channels, scale, shift, CK_GELU, y); break;
    case CK_QUICK_GELU: scale_shift_all(x, rows, channels, scale, shift, CK_QUICK_GELU, y); break;
    case CK_SIGMOID: scale_shift_all(x, rows, channels, scale, shift, CK_SIGMOID, y); break;
    case CK_TANH: scale_shift_all(x, rows, channels, scale, shift, CK_TANH, y); break;
    case CK_TANH_GELU: scale_shift_all(x, rows, channels, scale, shift, CK_TANH_GELU, y); break;
    default: scale_shift_all(x, rows, channels, scale, shift, CK_NONE, y);
    }
}

static void scale_shift_add(const float *x, size_t rows, size_t channels, const float *scale, const float *shift,
                            int activation, const float *residual, float *y) {
    const v16 floor = splat(activation == CK_RELU ? 0.0f : -__builtin_inff());
    for (size_t row = 0; row < rows; row++) {
        const float *p = x + row * channels, *extra = residual + row * channels;
        float *to = y + row * channels;
        for (size_t c = 0; c < channels; c += LANES) {
            const size_t count = channels - c < LANES ? channels - c : LANES;
            const int whole = count == LANES;
            const v16 value = multiply_add(whole ? load(p + c) : load_part(p + c, count),
                                           whole ? load(scale + c) : load_part(scale + c, count),
                                           whole ? load(shift + c) : load_part(shift + c, count));
            v16 sum = (value < floor ? floor : value) + (whole ? load(extra + c) : load_part(extra + c, count));
            sum = sum < splat(0.0f) ? splat(0.0f) : sum;
            if (whole) {
                store(to + c, sum);
            } else {
                store_part(to + c, sum, count);
            }
        }
    }
}

/* Rows that are normalised together, so that the additions of one do not wait for each other. */
enum { NORM_ROWS = 4 };

/* Mean and variance in double, the variance about the mean. rows is a constant at each use. */
CK_INLINE void normalize_rows(const float *x, const int rows, size_t width, double epsilon, const float *weight,
                              const float *bias, float *y) {
    const size_t whole = width / 8 * 8;
    d8 sums[NORM_ROWS] = {0}, squares[NORM_ROWS] = {0};
    double means[NORM_ROWS], scales[NORM_ROWS];
    for (size_t i = 0; i < whole; i += 8) {
        UNROLLED for (int row = 0; row < rows; row++) sums[row] += widened(x + row * width + i);
    }
    UNROLLED for (int row = 0; row < rows; row++) {
        double rest = 0;
        for (size_t i = whole; i < width; i++) rest += x[row * width + i];
        means[row] = (sum_wide(sums[row]) + rest) / (double)width;
    }
    for (size_t i = 0; i < whole; i += 8) {
        UNROLLED for (int row = 0; row < rows; row++) {
            /* The next rows; they need not exist. */
            __builtin_prefetch(x + (rows + row) * width + i, 0, INTO_L2);
            const d8 difference = widened(x + row * width + i) - means[row];
            squares[row] += difference * difference;
        }
    }
    UNROLLED for (int row = 0; row < rows; row++) {
        const float *p = x + row * width;
        double rest = 0;
        for (size_t i = whole; i < width; i++) rest += (p[i] - means[row]) * (p[i] - means[row]);
        scales[row] = 1 / __builtin_sqrt((sum_wide(squares[row]) + rest) / (double)width + epsilon);
    }
    for (int row = 0; row < rows; row++) {
        const float *p = x + row * width;
        float *to = y + row * width;
        const double mean = means[row], scale = scales[row];
        for (size_t i = 0; i < whole; i += 8) {
            __builtin_prefetch(to + rows * width + i, 1, INTO_L2);
            const v8 normal = __builtin_convertvector((widened(p + i) - mean) * scale, v8);
            *(v8u *)(to + i) = normal * *(const v8u *)(weight + i) + *(const v8u *)(bias + i);
        }
        for (size_t i = whole; i < width; i++) {
            to[i] = (float)((p[i] - mean) * scale) * weight[i] + bias[i];
        }
    }
}

static void layer_norm(const float *x, size_t rows, size_t width, double epsilon, const float *weight,
                       const float *bias, float *y) {
    size_t row = 0;
    for (; row + NORM_ROWS <= rows; row += NORM_ROWS) {
        normalize_rows(x + row * width, NORM_ROWS, width, epsilon, weight, bias, y + row * width);
    }
    for (; row < rows; row++) normalize_rows(x + row * width, 1, width, epsilon, weight, bias, y + row * width);
}
