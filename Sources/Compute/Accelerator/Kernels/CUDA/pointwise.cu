// Stores the value x, which has VECTORS times WIDE elements. Each thread makes EACH_THREAD vectors.

KERNEL(pointwise) {
    const unsigned first = blockIdx.x * (EACH_THREAD * THREADS) + threadIdx.x;
    // All loads come before the first store, so that they are in flight together.
    Packed<WIDE> results[EACH_THREAD];
    EACH(k, EACH_THREAD) {
        const unsigned vector = first + THREADS * k;
        results[k] = packed(x<WIDE>(o, (vector < VECTORS ? vector : VECTORS - 1) * WIDE));
    }
    EACH(k, EACH_THREAD) if (first + THREADS * k < VECTORS) store(o.at[OUTPUT], (first + THREADS * k) * WIDE, results[k]);
}
