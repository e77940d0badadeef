#define _GNU_SOURCE
#include "include/CONNXRuntime.h"

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Places of functions in the library's two tables. ONNX Runtime never moves an entry, and `ox_open` asks for a version
// that has all of these.
enum {
    GetErrorMessage = 2,
    CreateEnvWithCustomLogger = 4,
    Run = 9,
    CreateSessionOptions = 10,
    DisableMemPattern = 17,
    SetSessionGraphOptimizationLevel = 23,
    SetIntraOpNumThreads = 24,
    CreateRunOptions = 39,
    CreateTensorAsOrtValue = 48,
    CreateTensorWithDataAsOrtValue = 49,
    GetTensorMutableData = 51,
    CreateTensorTypeAndShapeInfo = 57,
    SetTensorElementType = 58,
    SetDimensions = 59,
    CreateMemoryInfo = 68,
    CreateCpuMemoryInfo = 69,
    GetAllocatorWithDefaultOptions = 78,
    ReleaseStatus = 93,
    ReleaseMemoryInfo = 94,
    ReleaseSession = 95,
    ReleaseValue = 96,
    ReleaseRunOptions = 97,
    ReleaseTypeInfo = 98,
    ReleaseTensorTypeAndShapeInfo = 99,
    ReleaseSessionOptions = 100,
    GetAvailableProviders = 125,
    ReleaseAvailableProviders = 126,
    AddSessionConfigEntry = 130,
    CreateArenaCfg = 156,
    ReleaseArenaCfg = 157,
    AddRunConfigEntry = 165,
    UnregisterAllocator = 177,
    SessionOptionsAppendExecutionProvider_CUDA_V2 = 204,
    CreateCUDAProviderOptions = 205,
    UpdateCUDAProviderOptions = 206,
    ReleaseCUDAProviderOptions = 208,
    CreateOpAttr = 211,
    ReleaseOpAttr = 212,
    CreateAndRegisterAllocatorV2 = 259,
    ReleaseValueInfo = 285,
    ReleaseNode = 286,
    ReleaseGraph = 287,
    ReleaseModel = 288,
    GetModelEditorApi = 291,
    CreateTensorWithDataAndDeleterAsOrtValue = 292,
};
enum {
    CreateTensorTypeInfo = 0,
    CreateValueInfo = 5,
    CreateNode = 6,
    CreateGraph = 7,
    SetGraphInputs = 8,
    SetGraphOutputs = 9,
    AddInitializerToGraph = 10,
    AddNodeToGraph = 11,
    CreateModel = 12,
    AddGraphToModel = 13,
    CreateSessionFromModel = 14,
};

typedef void (*function)(void);
typedef struct {
    const function *(*get_api)(uint32_t version);
    const char *(*get_version)(void);
} base;

struct ox_library {
    const base *base;
    const function *api;
    const function *editor;
    void *environment;
    void *memory;
    void *allocator;
    char *path;
};
struct ox_graph {
    const ox_library *library;
    void *graph;
};
struct ox_session {
    const ox_library *library;
    void *session;
    /// Describes the memory of its GPU; NULL on the CPU.
    void *gpu_memory;
};

/// Calls entry `name` of a table, whose parameters have the types given, and returns its status.
#define CALL(table, name, types, ...) (((void *(*) types)(table)[name])(__VA_ARGS__))
#define FREE(library, name, value) (((void (*)(void *))(library)->api[name])(value))

/// The message of a status, which is released; NULL for success.
static char *message(const ox_library *library, void *status) {
    if (!status) return NULL;
    char *text = strdup(((const char *(*)(const void *))library->api[GetErrorMessage])(status));
    FREE(library, ReleaseStatus, status);
    return text;
}
#define TRY(...)                                       \
    do {                                               \
        char *failure = message(library, __VA_ARGS__); \
        if (failure) return failure;                   \
    } while (0)

// MARK: - Library

char *ox_preload(const char *path) { return dlopen(path, RTLD_NOW | RTLD_GLOBAL) ? NULL : strdup(dlerror()); }

_Bool ox_is_out_of_memory(const char *message) {
    static const char *const signs[] = {
        "out of memory", "allocate memory", "allocation failed", "_ALLOC_FAILED", "_ALLOCATION_FAILED",
        "CUBLAS failure 3:", "CUDNN failure 4004:",
    };
    for (size_t index = 0; index < sizeof signs / sizeof *signs; index++) {
        if (strcasestr(message, signs[index])) return 1;
    }
    return 0;
}

/// The caller recovers from a lack of memory, or reports it in its own words.
static void log_error(void *state, int severity, const char *category, const char *id, const char *place, const char *text) {
    (void)state, (void)severity, (void)category, (void)id, (void)place;
    if (!ox_is_out_of_memory(text)) fprintf(stderr, "ONNX Runtime: %s\n", text);
}

static char *start(ox_library *library) {
    // 3: errors only. They come back as statuses too, but a provider's own are told nowhere else.
    TRY(CALL(
        library->api, CreateEnvWithCustomLogger, (function, void *, int, const char *, void **), (function)log_error, NULL,
        3, "i2vbench", &library->environment));
    TRY(CALL(library->api, CreateCpuMemoryInfo, (int, int, void **), 0, 0, &library->memory));
    TRY(CALL(library->api, GetAllocatorWithDefaultOptions, (void **), &library->allocator));
    return NULL;
}

char *ox_open(const char *path, ox_library **result) {
    void *handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    if (!handle) return strdup(dlerror());
    const base *(*get_base)(void) = (const base *(*)(void))dlsym(handle, "OrtGetApiBase");
    if (!get_base) return strdup("it has no OrtGetApiBase");
    ox_library *library = calloc(1, sizeof *library);
    library->base = get_base();
    library->api = library->base->get_api(OX_API_VERSION);
    char *failure = NULL;
    if (!library->api) {
        const char *text = "version %s is too old; 1.%d or newer is needed";
        if (asprintf(&failure, text, library->base->get_version(), OX_API_VERSION) < 0) failure = strdup("too old");
    } else {
        library->editor = ((const function *(*)(void))library->api[GetModelEditorApi])();
        failure = library->editor ? start(library) : strdup("it is a minimal build, which cannot make graphs");
    }
    if (failure) {
        free(library);
        return failure;
    }
    Dl_info place;
    library->path = strdup(dladdr((void *)get_base, &place) && place.dli_fname ? place.dli_fname : path);
    *result = library;
    return NULL;
}

const char *ox_path(const ox_library *library) { return library->path; }

const char *ox_version(const ox_library *library) { return library->base->get_version(); }

char *ox_providers(const ox_library *library) {
    char **names = NULL;
    int count = 0;
    free(message(library, CALL(library->api, GetAvailableProviders, (char ***, int *), &names, &count)));
    size_t length = 1;
    for (int index = 0; index < count; index++) length += strlen(names[index]) + 1;
    char *text = calloc(length, 1);
    for (int index = 0; index < count; index++) {
        if (index) strcat(text, " ");
        strcat(text, names[index]);
    }
    free(message(library, CALL(library->api, ReleaseAvailableProviders, (char **, int), names, count)));
    return text;
}

// MARK: - GPUs

int ox_gpu_count(void) {
    int (*start)(unsigned) = (int (*)(unsigned))dlsym(RTLD_DEFAULT, "cuInit");
    int (*count)(int *) = (int (*)(int *))dlsym(RTLD_DEFAULT, "cuDeviceGetCount");
    int result = 0;
    return start && count && start(0) == 0 && count(&result) == 0 ? result : 0;
}

int ox_gpu_driver_version(void) {
    int (*get)(int *) = (int (*)(int *))dlsym(RTLD_DEFAULT, "cuDriverGetVersion");
    int version = 0;
    return get && get(&version) == 0 ? version : 0;
}

ox_gpu ox_gpu_describe(int index) {
    ox_gpu gpu = {0};
    int device = 0;
    int (*get)(int *, int) = (int (*)(int *, int))dlsym(RTLD_DEFAULT, "cuDeviceGet");
    int (*name)(char *, int, int) = (int (*)(char *, int, int))dlsym(RTLD_DEFAULT, "cuDeviceGetName");
    int (*attribute)(int *, int, int) = (int (*)(int *, int, int))dlsym(RTLD_DEFAULT, "cuDeviceGetAttribute");
    int (*uuid)(void *, int) = (int (*)(void *, int))dlsym(RTLD_DEFAULT, "cuDeviceGetUuid");
    if (get && get(&device, index) == 0) {
        enum { capability_major = 75, capability_minor = 76 };
        int major = 0, minor = 0;
        if (name) name(gpu.name, sizeof gpu.name, device);
        if (uuid) uuid(gpu.uuid, device);
        if (attribute && attribute(&major, capability_major, device) == 0
            && attribute(&minor, capability_minor, device) == 0) {
            gpu.capability = 10 * major + minor;
        }
    }
    size_t (*version)(void) = (size_t (*)(void))dlsym(RTLD_DEFAULT, "cudnnGetVersion");
    if (version) gpu.cudnn_version = version();
    return gpu;
}

/// CUDA keeps the current GPU for each thread.
static int choose_gpu(int index) {
    int (*choose)(int) = (int (*)(int))dlsym(RTLD_DEFAULT, "cudaSetDevice");
    return choose && choose(index) == 0;
}

static _Bool measure_gpu_memory(int index, size_t *unused, size_t *total) {
    int (*memory)(size_t *, size_t *) = (int (*)(size_t *, size_t *))dlsym(RTLD_DEFAULT, "cudaMemGetInfo");
    return memory && choose_gpu(index) && memory(unused, total) == 0;
}

size_t ox_gpu_free_memory(int index) {
    size_t unused = 0, total = 0;
    return measure_gpu_memory(index, &unused, &total) ? unused : 0;
}

size_t ox_gpu_total_memory(int index) {
    size_t unused = 0, total = 0;
    return measure_gpu_memory(index, &unused, &total) ? total : 0;
}

/// CUDA keeps a thread's last error, and the provider would take it for one of its next kernel.
static void clear_gpu_error(void) {
    int (*clear)(void) = (int (*)(void))dlsym(RTLD_DEFAULT, "cudaGetLastError");
    if (clear) clear();
}

void *ox_gpu_allocate(int index, size_t bytes) {
    int (*allocate)(void **, size_t) = (int (*)(void **, size_t))dlsym(RTLD_DEFAULT, "cudaMalloc");
    void *block = NULL;
    if (allocate && choose_gpu(index) && allocate(&block, bytes) == 0) return block;
    clear_gpu_error();
    return NULL;
}

void ox_gpu_release(int index, void *block) {
    int (*release)(void *) = (int (*)(void *))dlsym(RTLD_DEFAULT, "cudaFree");
    if (release && choose_gpu(index)) release(block);
}

_Bool ox_gpu_read(int index, const void *source, void *target, size_t bytes) {
    typedef int copier(void *, const void *, size_t, int);
    enum { device_to_host = 2 };
    copier *copy = (copier *)dlsym(RTLD_DEFAULT, "cudaMemcpy");
    return copy && choose_gpu(index) && copy(target, source, bytes, device_to_host) == 0;
}

enum { plain_memory = 0, pooled_memory = 1 };

static char *describe_gpu_memory(const ox_library *library, int gpu, int kind, void **memory) {
    return message(
        library, CALL(library->api, CreateMemoryInfo, (const char *, int, int, int, void **), "Cuda", kind, gpu, 0, memory));
}

char *ox_pool_create(const ox_library *library, int gpu) {
    enum { powers_of_two = 0, standard = -1 };
    void *memory = NULL, *growth = NULL;
    TRY(CALL(
        library->api, CreateArenaCfg, (size_t, int, int, int, void **), SIZE_MAX, powers_of_two, standard, standard, &growth));
    char *failure = describe_gpu_memory(library, gpu, pooled_memory, &memory);
    if (!failure) {
        failure = message(
            library, CALL(
                library->api, CreateAndRegisterAllocatorV2,
                (void *, const char *, const void *, const void *, const char *const *, const char *const *, size_t),
                library->environment, "CUDAExecutionProvider", memory, growth, NULL, NULL, 0));
        FREE(library, ReleaseMemoryInfo, memory);
    }
    FREE(library, ReleaseArenaCfg, growth);
    return failure;
}

void ox_pool_release(const ox_library *library, int gpu) {
    void *memory = NULL;
    free(describe_gpu_memory(library, gpu, pooled_memory, &memory));
    if (!memory) return;
    free(message(library, CALL(library->api, UnregisterAllocator, (void *, const void *), library->environment, memory)));
    FREE(library, ReleaseMemoryInfo, memory);
}

// MARK: - Graph

char *ox_graph_create(const ox_library *library, ox_graph **result) {
    ox_graph *graph = calloc(1, sizeof *graph);
    graph->library = library;
    char *failure = message(library, CALL(library->editor, CreateGraph, (void **), &graph->graph));
    if (failure) free(graph); else *result = graph;
    return failure;
}

void ox_graph_destroy(ox_graph *graph) {
    if (graph->graph) FREE(graph->library, ReleaseGraph, graph->graph);
    free(graph);
}

char *ox_graph_node(
    ox_graph *graph, const char *domain, const char *operation, const char *const *inputs, size_t input_count,
    const char *const *outputs, size_t output_count, const ox_attribute *attributes, size_t attribute_count
) {
    const ox_library *library = graph->library;
    enum { most = 16 };
    void *list[most], *node = NULL;
    if (attribute_count > most) return strdup("more than 16 attributes");
    size_t made = 0;
    char *failure = NULL;
    for (; made < attribute_count && !failure; made++) {
        const ox_attribute *each = attributes + made;
        list[made] = NULL;
        failure = message(
            library, CALL(
                library->api, CreateOpAttr, (const char *, const void *, int, int, void **), each->name, each->data,
                each->count, each->type, list + made));
    }
    if (!failure) {
        failure = message(
            library, CALL(
                library->editor, CreateNode,
                (const char *, const char *, const char *, const char *const *, size_t, const char *const *, size_t,
                 void **, size_t, void **),
                operation, domain, outputs[0], inputs, input_count, outputs, output_count, list, attribute_count,
                &node));
    }
    // Nodes copy their attributes, but graphs take their nodes: unless that fails.
    for (size_t index = 0; index < made; index++) if (list[index]) FREE(library, ReleaseOpAttr, list[index]);
    if (failure) return failure;
    failure = message(library, CALL(library->editor, AddNodeToGraph, (void *, void *), graph->graph, node));
    if (failure) FREE(library, ReleaseNode, node);
    return failure;
}

/// A value over memory that stays the caller's.
static char *value_over(const ox_library *library, void *memory, const ox_tensor *tensor, void **value) {
    return message(
        library, CALL(
            library->api, CreateTensorWithDataAsOrtValue,
            (void *, void *, size_t, const int64_t *, size_t, int, void **), memory, tensor->data,
            tensor->bytes, tensor->shape, tensor->rank, tensor->type, value));
}

/// The beginning of ONNX Runtime's allocator, as it was before entries were added to it.
typedef struct allocator {
    uint32_t version;
    void *(*allocate)(struct allocator *, size_t);
    void (*release)(struct allocator *, void *);
    const void *(*memory)(const struct allocator *);
    function later[8];
} allocator;

/// Frees one block, and itself with it.
typedef struct {
    allocator allocator;
    const void *memory;
} owner;

static void *no_allocation(allocator *self, size_t size) {
    (void)self, (void)size;
    return NULL;
}
static void release(allocator *self, void *data) {
    free(data);
    free(self);
}
static const void *memory_of(const allocator *self) { return ((const owner *)self)->memory; }

/// A value over memory that is freed with it; freed at once by a failure.
static char *value_owning(const ox_library *library, const ox_tensor *tensor, void **value) {
    owner *owner = calloc(1, sizeof *owner);
    owner->allocator = (allocator){1, no_allocation, release, memory_of, {0}};
    owner->memory = library->memory;
    char *failure = message(
        library, CALL(
            library->api, CreateTensorWithDataAndDeleterAsOrtValue,
            (void *, void *, size_t, const int64_t *, size_t, int, void **), owner, tensor->data, tensor->bytes,
            tensor->shape, tensor->rank, tensor->type, value));
    if (failure) release(&owner->allocator, tensor->data);
    return failure;
}

/// A value with a copy of the numbers.
static char *value_copying(const ox_library *library, const ox_tensor *tensor, void **value) {
    void *data = NULL;
    TRY(CALL(
        library->api, CreateTensorAsOrtValue, (void *, const int64_t *, size_t, int, void **), library->allocator,
        tensor->shape, tensor->rank, tensor->type, value));
    TRY(CALL(library->api, GetTensorMutableData, (void *, void **), *value, &data));
    if (tensor->bytes) memcpy(data, tensor->data, tensor->bytes);
    return NULL;
}

char *ox_graph_constant(ox_graph *graph, const char *name, const ox_tensor *tensor, int is_owned) {
    const ox_library *library = graph->library;
    // The library infers shapes from small constants, so it wants to hold them itself.
    enum { smallest_external = 128 };
    int external = tensor->bytes >= smallest_external;
    void *value = NULL;
    char *failure = !external ? value_copying(library, tensor, &value)
                    : is_owned ? value_owning(library, tensor, &value)
                               : value_over(library, library->memory, tensor, &value);
    if (!external && is_owned) free(tensor->data);
    if (!failure) {
        failure = message(
            library, CALL(
                library->editor, AddInitializerToGraph, (void *, const char *, void *, _Bool), graph->graph, name,
                value, external));
    }
    if (failure && value) FREE(library, ReleaseValue, value);
    return failure;
}

static char *value_info(const ox_library *library, const char *name, const ox_tensor *type, void **result) {
    void *shape = NULL, *info = NULL;
    TRY(CALL(library->api, CreateTensorTypeAndShapeInfo, (void **), &shape));
    TRY(CALL(library->api, SetTensorElementType, (void *, int), shape, type->type));
    TRY(CALL(library->api, SetDimensions, (void *, const int64_t *, size_t), shape, type->shape, type->rank));
    TRY(CALL(library->editor, CreateTensorTypeInfo, (const void *, void **), shape, &info));
    TRY(CALL(library->editor, CreateValueInfo, (const char *, const void *, void **), name, info, result));
    FREE(library, ReleaseTypeInfo, info);
    FREE(library, ReleaseTensorTypeAndShapeInfo, shape);
    return NULL;
}

static char *set_ends(
    ox_graph *graph, int entry, const char *const *names, const ox_tensor *types, size_t count
) {
    const ox_library *library = graph->library;
    void **infos = calloc(count, sizeof *infos);
    char *failure = NULL;
    for (size_t index = 0; index < count && !failure; index++) {
        failure = value_info(library, names[index], types + index, infos + index);
    }
    if (!failure) {
        failure = message(
            library, CALL(library->editor, entry, (void *, void **, size_t), graph->graph, infos, count));
    }
    for (size_t index = 0; index < count && failure; index++) {
        if (infos[index]) FREE(library, ReleaseValueInfo, infos[index]);
    }
    free(infos);
    return failure;
}

char *ox_graph_ends(
    ox_graph *graph, const char *const *inputs, const ox_tensor *input_types, size_t input_count,
    const char *const *outputs, const ox_tensor *output_types, size_t output_count
) {
    char *failure = set_ends(graph, SetGraphInputs, inputs, input_types, input_count);
    return failure ? failure : set_ends(graph, SetGraphOutputs, outputs, output_types, output_count);
}

// MARK: - Session

static char *append_cuda(const ox_library *library, void *options, const ox_settings *settings) {
    void *cuda = NULL;
    TRY(CALL(library->api, CreateCUDAProviderOptions, (void **), &cuda));
    char *failure = message(
        library, CALL(
            library->api, UpdateCUDAProviderOptions, (void *, const char *const *, const char *const *, size_t), cuda,
            settings->option_names, settings->option_values, settings->option_count));
    if (!failure) {
        failure = message(
            library,
            CALL(library->api, SessionOptionsAppendExecutionProvider_CUDA_V2, (void *, const void *), options, cuda));
    }
    FREE(library, ReleaseCUDAProviderOptions, cuda);
    return failure;
}

static char *configure(const ox_library *library, void *options, const ox_settings *settings) {
    typedef void *text_entry(void *, const char *, const char *);
    text_entry *set = (text_entry *)library->api[AddSessionConfigEntry];
    TRY(CALL(library->api, SetIntraOpNumThreads, (void *, int), options, settings->threads));
    TRY(CALL(library->api, SetSessionGraphOptimizationLevel, (void *, int), options, settings->optimization));
    if (!settings->provider) {
        // Weights would be copied into the order that its kernels like best.
        TRY(set(options, "session.disable_prepacking", "1"));
        return NULL;
    }
    // What the device cannot run is an error, not a slow detour through the CPU.
    TRY(set(options, "session.disable_cpu_ep_fallback", "1"));
    // With a memory pattern, the second run takes one large block in addition to those that the first run keeps.
    TRY(CALL(library->api, DisableMemPattern, (void *), options));
    if (settings->shares_pool) {
        TRY(set(options, "session.use_env_allocators", "1"));
        // Weights would split the pool's large blocks for as long as their session lives.
        TRY(set(options, "session.use_device_allocator_for_initializers", "1"));
    }
    return append_cuda(library, options, settings);
}

char *ox_session_create(ox_graph *graph, const ox_settings *settings, ox_session **result) {
    const ox_library *library = graph->library;
    const char *domains[] = {"", "com.microsoft"};
    const int versions[] = {20, 1};
    void *model = NULL, *options = NULL;
    ox_session *session = calloc(1, sizeof *session);
    session->library = library;
    char *failure = message(
        library, CALL(
            library->editor, CreateModel, (const char *const *, const int *, size_t, void **), domains, versions, 2,
            &model));
    if (!failure) {
        failure = message(library, CALL(library->editor, AddGraphToModel, (void *, void *), model, graph->graph));
        if (!failure) graph->graph = NULL;
    }
    if (!failure) failure = message(library, CALL(library->api, CreateSessionOptions, (void **), &options));
    if (!failure) failure = configure(library, options, settings);
    if (!failure) {
        failure = message(
            library, CALL(
                library->editor, CreateSessionFromModel, (const void *, const void *, const void *, void **),
                library->environment, model, options, &session->session));
    }
    if (!failure && settings->provider) {
        failure = describe_gpu_memory(library, settings->gpu, plain_memory, &session->gpu_memory);
    }
    if (options) FREE(library, ReleaseSessionOptions, options);
    if (model) FREE(library, ReleaseModel, model);
    ox_graph_destroy(graph);
    if (failure && settings->provider) clear_gpu_error();
    if (failure) ox_session_destroy(session); else *result = session;
    return failure;
}

char *ox_session_run(
    ox_session *session, const char *const *input_names, const ox_tensor *inputs, size_t input_count,
    const char *const *output_names, const ox_tensor *outputs, size_t output_count, const char *shrunk_pool
) {
    const ox_library *library = session->library;
    size_t count = input_count + output_count;
    void **values = calloc(count, sizeof *values);
    char *failure = NULL;
    for (size_t index = 0; index < count && !failure; index++) {
        const ox_tensor *tensor = index < input_count ? inputs + index : outputs + index - input_count;
        failure = value_over(library, tensor->is_on_gpu ? session->gpu_memory : library->memory, tensor, values + index);
    }
    void *options = NULL;
    if (!failure && shrunk_pool) failure = message(library, CALL(library->api, CreateRunOptions, (void **), &options));
    if (!failure && shrunk_pool) {
        failure = message(
            library, CALL(
                library->api, AddRunConfigEntry, (void *, const char *, const char *), options,
                "memory.enable_memory_arena_shrinkage", shrunk_pool));
    }
    if (!failure) {
        failure = message(
            library, CALL(
                library->api, Run,
                (void *, const void *, const char *const *, void *const *, size_t, const char *const *, size_t,
                 void **),
                session->session, options, input_names, values, input_count, output_names, output_count,
                values + input_count));
    }
    for (size_t index = 0; index < count; index++) if (values[index]) FREE(library, ReleaseValue, values[index]);
    if (options) FREE(library, ReleaseRunOptions, options);
    if (failure && session->gpu_memory) clear_gpu_error();
    free(values);
    return failure;
}

void ox_session_destroy(ox_session *session) {
    if (session->session) FREE(session->library, ReleaseSession, session->session);
    if (session->gpu_memory) FREE(session->library, ReleaseMemoryInfo, session->gpu_memory);
    free(session);
}
