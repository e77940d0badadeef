#ifndef CONNXRUNTIME_H
#define CONNXRUNTIME_H

#include <stddef.h>
#include <stdint.h>

// What i2vbench needs of ONNX Runtime's C interface. The library is opened at run time: nothing is linked.
//
// Every function that returns `char *` returns NULL, or a message that the caller frees.

/// The version of the interface that this file was written for (ONNX Runtime 1.22). Newer libraries have it too.
enum { OX_API_VERSION = 22 };

typedef struct ox_library ox_library;
typedef struct ox_graph ox_graph;
typedef struct ox_session ox_session;

typedef enum { OX_FLOAT = 1, OX_UINT8 = 2, OX_INT64 = 7, OX_FLOAT16 = 10 } ox_type;
typedef enum { OX_INTEGER = 1, OX_INTEGERS = 2, OX_REAL = 3, OX_TEXT = 5 } ox_attribute_type;

typedef struct {
    const char *name;
    ox_attribute_type type;
    const void *data;
    /// Elements of an array, bytes of a text, else 1.
    int count;
} ox_attribute;

typedef struct {
    ox_type type;
    const int64_t *shape;
    size_t rank;
    void *data;
    size_t bytes;
    /// For inputs and outputs of a run: whether `data` comes from `ox_gpu_allocate`.
    _Bool is_on_gpu;
} ox_tensor;

/// Loads a library that a provider will ask for by name, from where the loader would not look.
char *ox_preload(const char *path);
/// Loads the library and starts its environment. `path` may also be a name that the loader finds.
char *ox_open(const char *path, ox_library **library);
/// The file that the library was loaded from; valid as long as the process.
const char *ox_path(const ox_library *library);
/// The version of the loaded library, such as "1.32.0".
const char *ox_version(const ox_library *library);
/// The providers that the library was built with, separated by spaces. The caller frees the text.
char *ox_providers(const ox_library *library);

typedef struct {
    char name[256];
    unsigned char uuid[16];
    /// Compute capability, such as 86 for 8.6; 0 if unknown.
    int capability;
    /// Such as 92900 for 9.29.0; 0 if unknown.
    size_t cudnn_version;
} ox_gpu;

/// Number of NVIDIA GPUs, after CUDA's libraries were preloaded; 0 if the driver does not answer.
int ox_gpu_count(void);
/// The newest CUDA version that the preloaded driver supports, such as 12040 for 12.4; 0 if it does not answer.
int ox_gpu_driver_version(void);
/// Describes a GPU without occupying it; fields that cannot be found are empty.
ox_gpu ox_gpu_describe(int index);
/// Makes a GPU the calling thread's, for CUDA's runtime and for the driver. Returns whether that worked.
_Bool ox_gpu_choose(int index);
/// Bytes; 0 if unknown. This gives the process a context on the GPU, which an exclusive GPU grants to one process only.
size_t ox_gpu_free_memory(int index);
/// The same for all memory of the GPU.
size_t ox_gpu_total_memory(int index);
/// Memory on a GPU; NULL if there is too little.
void *ox_gpu_allocate(int index, size_t bytes);
void ox_gpu_release(int index, void *block);
/// Copies from a GPU's memory to main memory. Returns whether that worked.
_Bool ox_gpu_read(int index, const void *source, void *target, size_t bytes);
/// The same in the other direction. The bytes have arrived when it returns.
_Bool ox_gpu_write(int index, const void *source, void *target, size_t bytes);

/// Whether a message of ONNX Runtime, CUDA, cuBLAS or cuDNN means that memory has run out.
_Bool ox_is_out_of_memory(const char *message);

/// Creates the pool of a GPU that sessions with `shares_pool` take their working memory from.
char *ox_pool_create(const ox_library *library, int gpu);
/// Its memory is freed when no session uses it any more.
void ox_pool_release(const ox_library *library, int gpu);

char *ox_graph_create(const ox_library *library, ox_graph **graph);
char *ox_graph_node(
    ox_graph *graph, const char *domain, const char *operation, const char *const *inputs, size_t input_count,
    const char *const *outputs, size_t output_count, const ox_attribute *attributes, size_t attribute_count);
/// Adds numbers under a name. Those of 128 bytes or more are not copied: they must outlive the session, unless
/// `is_owned`, which hands them over to be freed (`free`) as soon as they are no longer needed.
char *ox_graph_constant(ox_graph *graph, const char *name, const ox_tensor *tensor, int is_owned);
char *ox_graph_ends(
    ox_graph *graph, const char *const *inputs, const ox_tensor *input_types, size_t input_count,
    const char *const *outputs, const ox_tensor *output_types, size_t output_count);
void ox_graph_destroy(ox_graph *graph);

#define OX_KERNEL_DOMAIN "i2vbench"

/// What runs the nodes of the operation `Kernel` in that domain. They have the attributes `index` and `shape`.
typedef struct {
    /// Of all their inputs and outputs.
    ox_type type;
    void *state;
    /// `operands` are the addresses of a node's inputs, then that of its output. NULL if the graph has no such nodes.
    char *(*start)(void *state, int64_t index, void *operands, void *stream);
} ox_kernels;

typedef struct {
    int threads;
    /// 0 none, 1 basic, 2 extended, 99 all.
    int optimization;
    /// NULL for the CPU, else "CUDA".
    const char *provider;
    int gpu;
    /// Whether to use the pool of `ox_pool_create` instead of one of its own.
    _Bool shares_pool;
    /// Options of the provider.
    const char *const *option_names;
    const char *const *option_values;
    size_t option_count;
    /// Constants of the graph that are in the provider's memory already, and outlive the session. It makes no copy of these.
    const char *const *shared_names;
    const ox_tensor *shared;
    size_t shared_count;
    ox_kernels kernels;
} ox_settings;

/// Makes a session of the graph, which is used up, also by a failure.
char *ox_session_create(ox_graph *graph, const ox_settings *settings, ox_session **session);
/// Runs the graph: `outputs` have shapes and memory that the results are written to.
/// `shrunk_pool`, such as `gpu:0`, gives its working memory back afterwards; NULL keeps it for the next run.
char *ox_session_run(
    ox_session *session, const char *const *input_names, const ox_tensor *inputs, size_t input_count,
    const char *const *output_names, const ox_tensor *outputs, size_t output_count, const char *shrunk_pool);
void ox_session_destroy(ox_session *session);

#endif
