// Layer normalisation of x [ROWS, VECTORS · WIDE]. LANES threads hold one row in their registers.

KERNEL(layer_norm) {
    constexpr int OWNED = VECTORS / LANES, WIDTH = VECTORS * WIDE;
    const unsigned row = blockIdx.x * (THREADS / LANES) + threadIdx.x / LANES, column = threadIdx.x % LANES * WIDE;
    // Threads beyond the end repeat the last row, since shuffles need them.
    const unsigned start = (row < ROWS ? row : ROWS - 1) * WIDTH + column;
    Numbers<WIDE> numbers[OWNED];
    EACH(v, OWNED) numbers[v] = x<WIDE>(o, start + v * LANES * WIDE);
    float sum = 0, squares = 0;
    EACH(v, OWNED) EACH(k, WIDE) sum += numbers[v].at[k];
    const float mean = summed<LANES>(sum) / WIDTH;
    EACH(v, OWNED) EACH(k, WIDE) {
        numbers[v].at[k] -= mean;
        squares += numbers[v].at[k] * numbers[v].at[k];
    }
    const float factor = rsqrtf(summed<LANES>(squares) * (1.f / WIDTH) + EPSILON);
    if (row >= ROWS) return;
    EACH(v, OWNED) {
        const unsigned offset = v * LANES * WIDE;
        const Numbers<WIDE> scale = weight<WIDE>(o, column + offset), shift = bias<WIDE>(o, column + offset);
        EACH(k, WIDE) numbers[v].at[k] = numbers[v].at[k] * factor * scale.at[k] + shift.at[k];
        store(o.at[OUTPUT], start + offset, packed(numbers[v]));
    }
}
