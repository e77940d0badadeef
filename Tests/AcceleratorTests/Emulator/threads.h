// Lets a CUDA kernel compile as C++. The threads of a block are fibers that run until they wait at a barrier or a shuffle.
// Blocks take turns in running their threads forwards and backwards, so that a missing barrier gives wrong results.
#include <math.h>
#include <string.h>
#include <ucontext.h>

#define __global__
#define __device__
#define __forceinline__ inline
#define __shared__ static
#define __launch_bounds__(threads)
#define __expf expf
static struct { unsigned x; } threadIdx, blockIdx, gridDim;

static inline float rsqrtf(float x) { return 1 / sqrtf(x); }
static inline float __fdividef(float x, float y) { return x / y; }
static inline void unpack_pair(unsigned pair, float &low, float &high) {
    __fp16 halves[2];
    memcpy(halves, &pair, sizeof pair);
    low = halves[0], high = halves[1];
}
static inline unsigned packed_pair(float low, float high) {
    __fp16 halves[2];
    unsigned pair;
    halves[0] = low, halves[1] = high;
    memcpy(&pair, halves, sizeof pair);
    return pair;
}

namespace emulator {
constexpr unsigned most_threads = 1024, warp = 32;
struct Barrier { unsigned arrived, round; };
static Barrier block, warps[most_threads / warp];
static ucontext_t scheduler, fibers[most_threads];
static char stacks[most_threads][64 << 10];
static bool is_done[most_threads], has_fibers;
static float offered[most_threads];
static unsigned thread_count;
static unsigned long progress;
static void (*kernel)(void *);
static void *operands;

static inline void wait(Barrier &barrier, unsigned count) {
    if (!has_fibers) __builtin_trap();
    const unsigned round = barrier.round;
    progress++;
    if (++barrier.arrived == count) barrier = {0, round + 1};
    do swapcontext(&fibers[threadIdx.x], &scheduler);
    while (barrier.round == round);
}

static void run_thread() {
    kernel(operands);
    is_done[threadIdx.x] = true, progress++;
}

static bool run_fibers(bool is_backwards) {
    for (unsigned thread = 0; thread < thread_count; thread++) {
        getcontext(&fibers[thread]);
        fibers[thread].uc_stack.ss_sp = stacks[thread];
        fibers[thread].uc_stack.ss_size = sizeof stacks[thread];
        fibers[thread].uc_link = &scheduler;
        makecontext(&fibers[thread], run_thread, 0);
        is_done[thread] = false;
    }
    for (unsigned left = thread_count; left;) {
        const unsigned long before = progress;
        for (unsigned turn = 0; turn < thread_count; turn++) {
            threadIdx.x = is_backwards ? thread_count - 1 - turn : turn;
            if (is_done[threadIdx.x]) continue;
            swapcontext(&scheduler, &fibers[threadIdx.x]);
            left -= is_done[threadIdx.x];
        }
        if (progress == before) return false;
    }
    return true;
}

/// Returns false if a GPU would reject the launch, or if threads wait for each other forever.
static bool launch(void (*function)(void *), void *parameter, unsigned blocks, unsigned threads, bool waits) {
    kernel = function, operands = parameter, gridDim.x = blocks, thread_count = threads, has_fibers = waits;
    if (!blocks || !threads || threads > most_threads) return false;
    for (blockIdx.x = 0; blockIdx.x < blocks; blockIdx.x++) {
        if (waits && !run_fibers(blockIdx.x % 2)) return false;
        for (threadIdx.x = 0; !waits && threadIdx.x < threads; threadIdx.x++) kernel(operands);
    }
    return true;
}
}

static inline void __syncthreads() { emulator::wait(emulator::block, emulator::thread_count); }

static inline float __shfl_xor_sync(unsigned, float value, int distance) {
    emulator::offered[threadIdx.x] = value;
    emulator::wait(emulator::warps[threadIdx.x / emulator::warp], emulator::warp);
    value = emulator::offered[threadIdx.x ^ distance];
    emulator::wait(emulator::warps[threadIdx.x / emulator::warp], emulator::warp);
    return value;
}
