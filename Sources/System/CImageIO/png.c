#include "CImageIO.h"

#include <png.h>
#include <setjmp.h>
#include <zlib.h>

struct output {
    cimage_receiver receive;
    void *context;
};

static void pass_on(png_structp png, png_bytep bytes, size_t count) {
    const struct output *output = png_get_io_ptr(png);
    output->receive(output->context, bytes, count);
}

/* Without this, libpng would take `struct output` for a FILE. */
static void flush_nothing(png_structp png) { (void)png; }

int cimage_png_encode(const uint8_t *rgb, int width, int height, cimage_receiver receive, void *context) {
    struct output output = {receive, context};
    png_structp png = png_create_write_struct(PNG_LIBPNG_VER_STRING, NULL, NULL, NULL);
    png_infop info = png_create_info_struct(png);
    if (!info || setjmp(png_jmpbuf(png))) {
        png_destroy_write_struct(&png, &info);
        return -1;
    }
    png_set_write_fn(png, &output, pass_on, flush_nothing);
    png_set_user_limits(png, PNG_UINT_31_MAX, PNG_UINT_31_MAX);
    png_set_IHDR(png, info, (png_uint_32)width, (png_uint_32)height, 8, PNG_COLOR_TYPE_RGB, PNG_INTERLACE_NONE,
                 PNG_COMPRESSION_TYPE_DEFAULT, PNG_FILTER_TYPE_DEFAULT);
    /* On photographs, libpng's defaults take up to ten times as long, for files that are about 5 % smaller. */
    png_set_filter(png, PNG_FILTER_TYPE_BASE, PNG_FILTER_SUB | PNG_FILTER_UP);
    png_set_compression_strategy(png, Z_RLE);
    png_set_compression_level(png, Z_BEST_SPEED);
    png_write_info(png, info);
    for (size_t row = 0; row < (size_t)height; row++) png_write_row(png, rgb + row * (size_t)width * 3);
    png_write_end(png, NULL);
    png_destroy_write_struct(&png, &info);
    return 0;
}
