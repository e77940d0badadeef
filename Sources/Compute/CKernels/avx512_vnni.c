/* The int16 tiles for AVX-512 with VNNI. */
#if defined(__x86_64__)
#include "kernels.h"
#include <string.h>

#pragma clang attribute push(__attribute__((target("avx2,fma,avx512f,avx512vl,avx512bw,avx512dq,avx512vnni"))), \
                             apply_to = function)

#define CK_FMA 1
#define INT16_TABLE ck_vnni_tiles
#define INT16_VNNI 1
#define INT16_ROWS 6
#define INT16_GROUPS 4

#include "templates/int16_tile.h"

#pragma clang attribute pop
#endif
