#pragma once
/* Products with several panels and no epilogue, for attention and Winograd convolutions. */
#include "tile.h"

/* c [rows][columns] = (accumulate ? c : 0) + a [rows][depth] * panels. c is written in whole vectors. */
typedef struct {
    size_t rows, depth, columns;
    const float *a;
    size_t a_stride;
    const float *panels;
    size_t panel_stride;
    /* The panels of the caller's next product. They are only prefetched, so they need not exist. */
    const float *next;
    float *c;
    size_t c_stride;
    int accumulate;
} panel_product;

#if CK_WIDE_TILES
#include "wide.h"
#else
CK_INLINE void multiply_panels(const panel_product *product) {
    for (size_t panel = 0; panel * CK_PANEL < product->columns; panel++) {
        multiply_block(product->rows, product->depth, product->a, product->a_stride,
                       product->panels + panel * product->panel_stride, panel_columns(product->columns, panel),
                       product->c + panel * CK_PANEL, product->c_stride, product->accumulate);
    }
}
#endif
