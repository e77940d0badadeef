// Attention along time at every pixel, with NEIGHBOURS further keys (8 or 0) from the first frame's 3×3 neighbourhood.
// Queries, keys, values and the result are [videos, FRAMES, HEIGHT, WIDTH, VECTORS · WIDE].
// A block takes a slab of one pixel: some of its heads in all frames. LANES threads share one query of one head, and each of
// them takes OWNED vectors of it.

constexpr int KEYS = FRAMES + NEIGHBOURS, PIXELS = HEIGHT * WIDTH, SLAB = THREADS / FRAMES * OWNED, SLABS = VECTORS / SLAB;

INLINE int clamped(int value, int count) { return value < 0 ? 0 : value < count ? value : count - 1; }

/// Calls `visit(row, column)` for this thread's share of some rows of the slab.
template <int rows, class Visit> INLINE void share(Visit visit) {
    EACH(step, (rows * SLAB + THREADS - 1) / THREADS) {
        const unsigned index = step * THREADS + threadIdx.x;
        if (rows * SLAB % THREADS == 0 || index < rows * SLAB) visit(index / SLAB, index % SLAB);
    }
}

KERNEL(temporal_attention) {
    // An odd length of rows spreads the frames over the banks.
    __shared__ Packed<WIDE> own_queries[FRAMES][SLAB | 1], own_keys[KEYS][SLAB], own_values[KEYS][SLAB];
    const unsigned left = blockIdx.x % SLABS * SLAB, pixel = blockIdx.x / SLABS % PIXELS, video = blockIdx.x / (SLABS * PIXELS);
    const auto index = [&](unsigned frame, unsigned place, unsigned column) {
        return (((video * FRAMES + frame) * PIXELS + place) * VECTORS + left + column) * WIDE;
    };

    share<FRAMES>([&](unsigned frame, unsigned column) {
        const unsigned i = index(frame, pixel, column);
        own_queries[frame][column] = packed(queries<WIDE>(o, i));
        own_keys[frame][column] = packed(keys<WIDE>(o, i));
        own_values[frame][column] = packed(values<WIDE>(o, i));
    });
    share<NEIGHBOURS>([&](int neighbour, unsigned column) {
        const int cell = neighbour + (neighbour >= 4), row = pixel / WIDTH, place = pixel % WIDTH;
        const unsigned i = index(0, clamped(row + cell / 3 - 1, HEIGHT) * WIDTH + clamped(place + cell % 3 - 1, WIDTH), column);
        own_keys[FRAMES + neighbour][column] = packed(keys<WIDE>(o, i));
        own_values[FRAMES + neighbour][column] = packed(values<WIDE>(o, i));
    });
    __syncthreads();

    const int frame = threadIdx.x / LANES % FRAMES;
    const int first = (threadIdx.x / (LANES * FRAMES) * LANES + threadIdx.x % LANES) * OWNED;
    float scores[KEYS] = {};
#pragma unroll 1
    for (int column = first; column < first + OWNED; column++) {
        const Numbers<WIDE> query = unpacked(own_queries[frame][column]);
        EACH(j, KEYS) {
            const Numbers<WIDE> key = unpacked(own_keys[j][column]);
            EACH(k, WIDE) scores[j] += query.at[k] * key.at[k];
        }
    }
    EACH(j, KEYS) scores[j] = summed<LANES>(scores[j]) * SCALE;
    float largest = scores[0], total = 0;
    EACH(j, KEYS) largest = fmaxf(largest, scores[j]);
    EACH(j, KEYS) total += scores[j] = __expf(scores[j] - largest);
    const float factor = 1.f / total;
    // Results take the place of the thread's own queries, and leave from there in whole rows.
#pragma unroll 1
    for (int column = first; column < first + OWNED; column++) {
        Numbers<WIDE> sum = {};
        EACH(j, KEYS) {
            const Numbers<WIDE> value = unpacked(own_values[j][column]);
            EACH(k, WIDE) sum.at[k] += scores[j] * value.at[k];
        }
        EACH(k, WIDE) sum.at[k] *= factor;
        own_queries[frame][column] = packed(sum);
    }
    __syncthreads();
    share<FRAMES>([&](unsigned row, unsigned column) { store(o.at[OUTPUT], index(row, pixel, column), own_queries[row][column]); });
}
