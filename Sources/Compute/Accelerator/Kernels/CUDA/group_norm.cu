// Group normalisation of x [samples, PIXELS, VECTORS · WIDE] with an activation, in two launches.
// A block takes CHUNK pixels of one sample, ROWS at a time. The order of all sums depends on PIXELS and VECTORS alone.
// `group_sums` has its result at OUTPUT. `group_norm` reads it there, and has its own behind it.

constexpr int CHANNELS = VECTORS * WIDE, GROUP = CHANNELS / GROUPS, CHUNKS = (PIXELS + CHUNK - 1) / CHUNK;

/// Sums are taken about one element of each group. About zero, the variance of a nearly flat image would be lost in rounding.
INLINE float origin(const Operands &o, unsigned sample, unsigned group) {
    return x<1>(o, (sample * PIXELS + PIXELS / 2) * CHANNELS + group * GROUP).at[0];
}

/// Calls `visit(index, numbers)` for this thread's vectors, which all belong to the same channels.
template <class Visit> INLINE void walk(const Operands &o, unsigned block, Visit visit) {
    const unsigned start = block % CHUNKS * CHUNK, end = start + CHUNK < PIXELS ? start + CHUNK : PIXELS;
    const unsigned base = block / CHUNKS * PIXELS * CHANNELS + threadIdx.x % VECTORS * WIDE;
    for (unsigned first = start + threadIdx.x / VECTORS; first < end; first += IN_FLIGHT * ROWS) {
        Numbers<WIDE> loaded[IN_FLIGHT];
        EACH(p, IN_FLIGHT) loaded[p] = x<WIDE>(o, base + (first + p * ROWS < end ? first + p * ROWS : first) * CHANNELS);
        EACH(p, IN_FLIGHT) if (first + p * ROWS < end) visit(base + (first + p * ROWS) * CHANNELS, loaded[p]);
    }
}

/// The result is [samples, CHUNKS, 2, GROUPS] in Float32: the sums of the numbers, and those of their squares.
KERNEL(group_sums) {
    __shared__ float origins[GROUPS], partial[2][WIDE][THREADS + 1];
    for (unsigned group = threadIdx.x; group < GROUPS; group += THREADS) origins[group] = origin(o, blockIdx.x / CHUNKS, group);
    __syncthreads();
    Numbers<WIDE> centre, sum = {}, squares = {};
    EACH(k, WIDE) centre.at[k] = origins[(threadIdx.x % VECTORS * WIDE + k) / GROUP];
    walk(o, blockIdx.x, [&](unsigned, const Numbers<WIDE> &numbers) {
        EACH(k, WIDE) {
            const float value = numbers.at[k] - centre.at[k];
            sum.at[k] += value;
            squares.at[k] += value * value;
        }
    });
    EACH(k, WIDE) partial[0][k][threadIdx.x] = sum.at[k], partial[1][k][threadIdx.x] = squares.at[k];
    __syncthreads();
    for (unsigned slot = threadIdx.x; slot < 2 * GROUPS; slot += THREADS) {
        float total = 0;
        for (unsigned channel = slot % GROUPS * GROUP; channel < (slot % GROUPS + 1) * GROUP; channel++) {
            for (int row = 0; row < ROWS; row++) total += partial[slot / GROUPS][channel % WIDE][row * VECTORS + channel / WIDE];
        }
        ((float *)o.at[OUTPUT])[blockIdx.x * 2 * GROUPS + slot] = total;
    }
}

KERNEL(group_norm) {
    __shared__ float means[GROUPS], factors[GROUPS];
    // Backwards, because the samples that `group_sums` read last are still in the cache.
    const unsigned block = gridDim.x - 1 - blockIdx.x, sample = block / CHUNKS, first = threadIdx.x % VECTORS * WIDE;
    const float *sums = (const float *)o.at[OUTPUT] + sample * CHUNKS * 2 * GROUPS;
    Numbers<WIDE> scale = weight<WIDE>(o, first), shift = bias<WIDE>(o, first), centre;
    for (unsigned group = threadIdx.x; group < GROUPS; group += THREADS) {
        float sum = 0, squares = 0;
        EACH(chunk, CHUNKS) sum += sums[2 * chunk * GROUPS + group], squares += sums[(2 * chunk + 1) * GROUPS + group];
        constexpr float share = 1.f / ((float)PIXELS * GROUP);
        const float mean = sum * share, variance = squares * share - mean * mean;
        means[group] = origin(o, sample, group) + mean;
        factors[group] = rsqrtf((variance < 0.f ? 0.f : variance) + EPSILON);
    }
    __syncthreads();
    EACH(k, WIDE) centre.at[k] = means[(first + k) / GROUP], scale.at[k] *= factors[(first + k) / GROUP];
    walk(o, block, [&](unsigned index, Numbers<WIDE> numbers) {
        EACH(k, WIDE) numbers.at[k] = (numbers.at[k] - centre.at[k]) * scale.at[k] + shift.at[k];
        store(o.at[OUTPUT + 1], index, packed(activated(numbers)));
    });
}
