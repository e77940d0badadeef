/* Kernels for any processor: vectors of four, which SSE, NEON and others have. */
#define CK_FMA 0
#define CK_REGISTERS 16
#define CK_TABLE ck_portable
#define INT16_TABLE ck_portable_tiles
#define INT16_ROWS 2
#define INT16_GROUPS 1
#define TILE_ROWS 4
#define TILE_VECTORS 2
#define TILE_LANES 4
#define TILE_SPREAD(x) ((tile_vector){(x), (x), (x), (x)})
#define TILE_MULTIPLY_ADD(x, w, sum) ((x) * (w) + (sum))

#include "templates/tier.h"
