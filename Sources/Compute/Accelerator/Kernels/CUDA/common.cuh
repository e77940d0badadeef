// Stands in front of every kernel. It includes no header, so NVRTC needs no files.
// The macro IS_HALF and the constant OPERANDS come before it, and the kernel's sizes and values after it.

#define INLINE __device__ __forceinline__
/// A loop that is unrolled, so that the arrays which it indexes stay in registers.
#define EACH(index, count) _Pragma("unroll") for (int index = 0; index < (count); index++)

/// N neighbouring elements while they are computed, which is always in Float32.
template <int N> struct Numbers { float at[N]; };

#if IS_HALF
typedef unsigned short Element;

#ifdef __CUDA_ARCH__
INLINE void unpack_pair(unsigned pair, float &low, float &high) {
    asm("{.reg .f16 l, h; mov.b32 {l, h}, %2; cvt.f32.f16 %0, l; cvt.f32.f16 %1, h;}" : "=f"(low), "=f"(high) : "r"(pair));
}
INLINE unsigned packed_pair(float low, float high) {
    unsigned pair;
#if __CUDA_ARCH__ >= 800
    asm("cvt.rn.f16x2.f32 %0, %2, %1;" : "=r"(pair) : "f"(low), "f"(high));
#else
    asm("{.reg .f16 l, h; cvt.rn.f16.f32 l, %1; cvt.rn.f16.f32 h, %2; mov.b32 %0, {l, h};}" : "=r"(pair) : "f"(low), "f"(high));
#endif
    return pair;
}
#endif

/// N neighbouring elements in memory, which take one load or store.
template <int N> struct alignas(2 * N) Packed { unsigned pairs[N / 2]; };
template <> struct Packed<1> { Element pairs[1]; };

template <int N> INLINE Numbers<N> unpacked(const Packed<N> p) {
    Numbers<N> x;
    // A single element is its own partner, so it is written last.
    EACH(k, (N + 1) / 2) {
        float low, high;
        unpack_pair(p.pairs[k], low, high);
        x.at[(2 * k + 1) % N] = high;
        x.at[2 * k] = low;
    }
    return x;
}
template <int N> INLINE Packed<N> packed(const Numbers<N> x) {
    Packed<N> p;
    EACH(k, (N + 1) / 2) p.pairs[k] = packed_pair(x.at[2 * k], x.at[(2 * k + 1) % N]);
    return p;
}
#else
typedef float Element;

template <int N> struct alignas(4 * N) Packed { Numbers<N> numbers; };
template <int N> INLINE Numbers<N> unpacked(const Packed<N> p) { return p.numbers; }
template <int N> INLINE Packed<N> packed(const Numbers<N> x) { return {x}; }
#endif

/// The addresses of a kernel's inputs, followed by that of its output.
struct Operands { Element *at[OPERANDS]; };

#define KERNEL(name) extern "C" __global__ void __launch_bounds__(THREADS) name(const Operands o)

template <int N> INLINE Numbers<N> load(const Element *tensor, unsigned i) { return unpacked(*(const Packed<N> *)(tensor + i)); }
template <int N> INLINE void store(Element *tensor, unsigned i, const Packed<N> p) { *(Packed<N> *)(tensor + i) = p; }

/// The sum over `lanes` neighbouring threads, a power of two. All get the same bits. The whole warp has to call it.
template <int lanes> INLINE float summed(float value) {
#pragma unroll
    for (int distance = lanes / 2; distance > 0; distance /= 2) value += __shfl_xor_sync(0xffffffffu, value, distance);
    return value;
}

// --- Values

/// Defines `name<N>(o, i)`: the N elements of a value from the row-major index i on, which is a multiple of N.
/// The expression holds for at most `widest` elements at once, so more are put together from halves.
#define VALUE(name, widest, ...)                                                                 \
    template <int N> INLINE Numbers<N> name(const Operands &o, unsigned i) {                     \
        if constexpr (N > widest) return joined(name<N / 2>(o, i), name<N / 2>(o, i + N / 2));   \
        else return __VA_ARGS__;                                                                 \
    }

template <int N> INLINE Numbers<2 * N> joined(const Numbers<N> first, const Numbers<N> second) {
    Numbers<2 * N> y;
    EACH(k, N) y.at[k] = first.at[k], y.at[N + k] = second.at[k];
    return y;
}

template <int N> INLINE Numbers<N> repeated(const Numbers<1> x) {
    Numbers<N> y;
    EACH(k, N) y.at[k] = x.at[0];
    return y;
}

/// Exchanges the elements of every pair. A single element has to be read from its partner's place instead.
template <int N> INLINE Numbers<N> exchanged(const Numbers<N> x) {
    Numbers<N> y;
    EACH(k, N) y.at[k] = x.at[(k ^ 1) % N];
    return y;
}

#define UNARY(name, ...)                                                   \
    template <int N> INLINE Numbers<N> name(Numbers<N> numbers) {          \
        EACH(k, N) {                                                       \
            const float x = numbers.at[k];                                 \
            numbers.at[k] = __VA_ARGS__;                                   \
        }                                                                  \
        return numbers;                                                    \
    }
#define BINARY(name, ...)                                                              \
    template <int N> INLINE Numbers<N> name(Numbers<N> left, const Numbers<N> right) { \
        EACH(k, N) {                                                                   \
            const float x = left.at[k], z = right.at[k];                               \
            left.at[k] = __VA_ARGS__;                                                  \
        }                                                                              \
        return left;                                                                   \
    }

INLINE float logistic(float x) { return __fdividef(1.f, 1.f + __expf(-x)); }

// These have the names of ONNX's operations.
UNARY(Identity, x)
UNARY(Abs, fabsf(x))
UNARY(Relu, x < 0.f ? 0.f : x)
UNARY(Sigmoid, logistic(x))
UNARY(Tanh, tanhf(x))
UNARY(Gelu, 0.5f * x * (1.f + erff(x * 0.70710678f)))
UNARY(Silu, x * logistic(x))
BINARY(QuickGelu, x * logistic(z * x))
BINARY(Add, x + z)
BINARY(Sub, x - z)
BINARY(Mul, x * z)
BINARY(Div, x / z)
BINARY(PRelu, x < 0.f ? x * z : x)
