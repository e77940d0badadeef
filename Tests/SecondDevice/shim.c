// Lets the unchanged program compute on ONNX Runtime's WebGPU plugin when it is given `--device cuda`.
//
// The library stands in for ONNX Runtime and for NVIDIA's driver. So the program takes its path for GPUs, with fused operations,
// fp16, and results that stay in memory which the host cannot read. Operations that the plugin lacks run on the CPU provider.
//   SHIM_RUNTIME, SHIM_PLUGIN   paths of ONNX Runtime and of the plugin
//   SHIM_AVOID_FAULTS=1         also gives the CPU provider the operations that the plugin computes wrongly
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "../../Sources/System/CONNXRuntime/upstream/onnxruntime_c_api.h"

static const OrtApiBase *real_base;
static const OrtApi *real_api;
static const OrtModelEditorApi *real_editor;
static OrtApi shim_api;
static OrtModelEditorApi shim_editor;

#define TRY(call)                   \
    do {                            \
        OrtStatus *status = (call); \
        if (status) return status;  \
    } while (0)

// MARK: - NVIDIA's driver

// The program gets addresses that cannot be read, so touching them crashes it. Their bytes are in a range that only we know.
static const size_t memory_size = (size_t)1 << 36;
static char *device_memory, *host_memory;
static _Atomic size_t allocated;

static void *on_host(const void *address) {
    size_t offset = (uintptr_t)address - (uintptr_t)device_memory;
    return offset < memory_size ? host_memory + offset : (void *)address;
}

int cuInit(unsigned flags) { return 0; }
int cudaSetDevice(int index) { return 0; }
int cudaFree(void *block) { return 0; }
int cudaStreamSynchronize(void *stream) { return 0; }

int cuDeviceGetCount(int *count) {
    *count = 1;
    return 0;
}

int cuDeviceGet(int *device, int index) {
    *device = index;
    return 0;
}

int cuDeviceGetName(char *name, int size, int device) {
    snprintf(name, size, "WebGPU on a software driver");
    return 0;
}

int cudaMemGetInfo(size_t *unused, size_t *total) {
    *unused = *total = (size_t)8 << 30;
    return 0;
}

int cudaMalloc(void **block, size_t bytes) {
    size_t aligned = (bytes + 255) / 256 * 256;
    *block = device_memory + (allocated += aligned) - aligned;
    return 0;
}

int cudaMemcpy(void *target, const void *source, size_t bytes, int kind) {
    memcpy(on_host(target), on_host(source), bytes);
    return 0;
}

// MARK: - The CUDA provider

static OrtStatus *succeed(void) { return NULL; }

static OrtStatus *get_providers(char ***names, int *count) {
    static char *providers[] = {"CUDAExecutionProvider", "CPUExecutionProvider"};
    *names = providers;
    *count = 2;
    return NULL;
}

static OrtStatus *create_memory_info(const char *name, OrtAllocatorType allocator, int index, OrtMemType type, OrtMemoryInfo **result) {
    return real_api->CreateCpuMemoryInfo(OrtDeviceAllocator, OrtMemTypeDefault, result);
}

static OrtStatus *create_tensor(const OrtMemoryInfo *memory, void *data, size_t bytes, const int64_t *shape, size_t rank,
                                ONNXTensorElementDataType type, OrtValue **result) {
    return real_api->CreateTensorWithDataAsOrtValue(memory, on_host(data), bytes, shape, rank, type, result);
}

// Drops the settings that share CUDA's allocator and that forbid the CPU provider.
static OrtStatus *add_session_setting(OrtSessionOptions *options, const char *name, const char *value) {
    if (strstr(name, "allocator") || strstr(name, "fallback")) return NULL;
    return real_api->AddSessionConfigEntry(options, name, value);
}

// MARK: - The plugin's faults

// Of the graph that this thread is building.
static __thread OrtGraph *graph;
static __thread int64_t convolution_rank;
// Names, each followed by a line break.
static __thread char *faulty_nodes, *faulty_weights;

static void add_name(char **list, const char *name) {
    char *longer;
    if (asprintf(&longer, "%s%s\n", *list ? *list : "", name) < 0) abort();
    free(*list);
    *list = longer;
}

static bool has_name(const char *list, const char *name) {
    size_t length = strlen(name);
    for (const char *line = list; line && *line; line = strchr(line, '\n') + 1) {
        if (strncmp(line, name, length) == 0 && line[length] == '\n') return true;
    }
    return false;
}

static OrtStatus *create_graph(OrtGraph **result) {
    free(faulty_nodes);
    free(faulty_weights);
    faulty_nodes = faulty_weights = NULL;
    TRY(real_editor->CreateGraph(result));
    graph = *result;
    return NULL;
}

// A convolution is wrong if the plugin reads its input channels in threes, such as 6, 9 or 18, and writes its outputs in fours.
// A depth-wise one in three dimensions is accepted, and then fails when it runs.
static OrtStatus *add_constant(OrtGraph *graph, const char *name, OrtValue *value, bool is_external) {
    OrtTensorTypeAndShapeInfo *shape;
    size_t rank;
    int64_t extents[5] = {0};
    TRY(real_api->GetTensorTypeAndShape(value, &shape));
    TRY(real_api->GetDimensionsCount(shape, &rank));
    if (rank == 4 || rank == 5) TRY(real_api->GetDimensions(shape, extents, rank));
    real_api->ReleaseTensorTypeAndShapeInfo(shape);

    int64_t outputs = extents[0], inputs = extents[rank == 5 ? 4 : 3];
    bool is_wrong = rank == 4 && outputs % 4 == 0 && inputs > 3 && inputs % 3 == 0 && inputs % 4 != 0;
    bool is_depthwise = rank == 5 && inputs == 1;
    if (is_wrong || is_depthwise) add_name(&faulty_weights, name);
    return real_editor->AddInitializerToGraph(graph, name, value, is_external);
}

static OrtStatus *create_attribute(const char *name, const void *data, int count, OrtOpAttrType type, OrtOpAttr **result) {
    if (strcmp(name, "kernel_shape") == 0) convolution_rank = count + 2;
    return real_api->CreateOpAttr(name, data, count, type, result);
}

static OrtStatus *create_transposition(const char *input, const char *output, bool to_planes, OrtNode **result) {
    int64_t order[5] = {0}, last = convolution_rank - 1;
    for (int64_t axis = 1; axis <= last; axis++) order[axis] = to_planes ? (axis == 1 ? last : axis - 1) : axis % last + 1;
    OrtOpAttr *attribute;
    TRY(real_api->CreateOpAttr("perm", order, convolution_rank, ORT_OP_ATTR_INTS, &attribute));
    OrtStatus *status = real_editor->CreateNode("Transpose", "", output, &input, 1, &output, 1, &attribute, 1, result);
    real_api->ReleaseOpAttr(attribute);
    return status;
}

// Only the CUDA provider has NhwcConv, so it becomes a Conv between transpositions. The last of those is the result.
static OrtStatus *create_convolution(const char *name, const char *const *inputs, size_t input_count, OrtOpAttr **attributes,
                                     size_t attribute_count, OrtNode **result) {
    char planes[3][256];
    for (int index = 0; index < 3; index++) snprintf(planes[index], sizeof *planes, "%s.planes%d", name, index);
    const char *planar_inputs[] = {planes[0], planes[1], input_count > 2 ? inputs[2] : NULL}, *output = planes[2];
    OrtNode *node;
    for (int index = 0; index < 2; index++) {
        TRY(create_transposition(inputs[index], planes[index], true, &node));
        TRY(real_editor->AddNodeToGraph(graph, node));
    }
    TRY(real_editor->CreateNode("Conv", "", output, planar_inputs, input_count, &output, 1, attributes, attribute_count, &node));
    TRY(real_editor->AddNodeToGraph(graph, node));
    if (has_name(faulty_weights, inputs[1])) add_name(&faulty_nodes, output);
    return create_transposition(output, name, false, result);
}

// Attention is wrong by several percent, because its shader does not reset its sums.
static OrtStatus *create_node(const char *operation, const char *domain, const char *name, const char *const *inputs,
                              size_t input_count, const char *const *outputs, size_t output_count, OrtOpAttr **attributes,
                              size_t attribute_count, OrtNode **result) {
    if (strcmp(operation, "NhwcConv") == 0) return create_convolution(name, inputs, input_count, attributes, attribute_count, result);
    if (strcmp(operation, "MultiHeadAttention") == 0) add_name(&faulty_nodes, name);
    return real_editor->CreateNode(operation, domain, name, inputs, input_count, outputs, output_count, attributes, attribute_count, result);
}

// MARK: - Sessions on the plugin

// The plugin crashes if several threads use it.
static pthread_mutex_t plugin_lock = PTHREAD_MUTEX_INITIALIZER;

static OrtStatus *create_environment(OrtLoggingFunction log, void *state, OrtLoggingLevel level, const char *id, OrtEnv **result) {
    TRY(real_api->CreateEnvWithCustomLogger(log, state, level, id, result));
    return real_api->RegisterExecutionProviderLibrary(*result, "webgpu", getenv("SHIM_PLUGIN"));
}

static OrtStatus *append_plugin(OrtEnv *environment, OrtSessionOptions *options) {
    const char *option = "forceCpuNodeNames", *value = faulty_nodes;
    size_t option_count = getenv("SHIM_AVOID_FAULTS") && faulty_nodes ? 1 : 0;

    const OrtEpDevice *const *devices;
    size_t count;
    TRY(real_api->GetEpDevices(environment, &devices, &count));
    for (size_t index = 0; index < count; index++) {
        if (!strstr(real_api->EpDevice_EpName(devices[index]), "WebGpu")) continue;
        return real_api->SessionOptionsAppendExecutionProvider_V2(options, environment, devices + index, 1, &option, &value, option_count);
    }
    return real_api->CreateStatus(ORT_FAIL, "the WebGPU plugin found no adapter");
}

static OrtStatus *create_session(const OrtEnv *environment, const OrtModel *model, const OrtSessionOptions *options, OrtSession **result) {
    pthread_mutex_lock(&plugin_lock);
    OrtStatus *status = append_plugin((OrtEnv *)environment, (OrtSessionOptions *)options);
    if (!status) status = real_editor->CreateSessionFromModel(environment, model, options, result);
    pthread_mutex_unlock(&plugin_lock);
    return status;
}

static OrtStatus *run(OrtSession *session, const OrtRunOptions *options, const char *const *input_names, const OrtValue *const *inputs,
                      size_t input_count, const char *const *output_names, size_t output_count, OrtValue **outputs) {
    pthread_mutex_lock(&plugin_lock);
    OrtStatus *status = real_api->Run(session, options, input_names, inputs, input_count, output_names, output_count, outputs);
    pthread_mutex_unlock(&plugin_lock);
    return status;
}

static void release_session(OrtSession *session) {
    pthread_mutex_lock(&plugin_lock);
    real_api->ReleaseSession(session);
    pthread_mutex_unlock(&plugin_lock);
}

// MARK: - ONNX Runtime's tables

static const OrtModelEditorApi *get_editor(void) { return &shim_editor; }

static const OrtApi *get_api(uint32_t version) {
    real_api = real_base->GetApi(version);
    if (!real_api) return NULL;
    real_editor = real_api->GetModelEditorApi();
    shim_api = *real_api;
    shim_editor = *real_editor;

    // These are only for CUDA.
    shim_api.ReleaseAvailableProviders = (void *)succeed;
    shim_api.CreateCUDAProviderOptions = (void *)succeed;
    shim_api.UpdateCUDAProviderOptions = (void *)succeed;
    shim_api.ReleaseCUDAProviderOptions = (void *)succeed;
    shim_api.SessionOptionsAppendExecutionProvider_CUDA_V2 = (void *)succeed;
    shim_api.CreateAndRegisterAllocatorV2 = (void *)succeed;
    shim_api.UnregisterAllocator = (void *)succeed;
    shim_api.AddInitializer = (void *)succeed;
    shim_api.AddRunConfigEntry = (void *)succeed;

    shim_api.GetAvailableProviders = get_providers;
    shim_api.CreateMemoryInfo = create_memory_info;
    shim_api.CreateTensorWithDataAsOrtValue = create_tensor;
    shim_api.AddSessionConfigEntry = add_session_setting;
    shim_api.CreateEnvWithCustomLogger = create_environment;
    shim_api.CreateOpAttr = create_attribute;
    shim_api.Run = run;
    shim_api.ReleaseSession = release_session;
    shim_api.GetModelEditorApi = get_editor;
    shim_editor.CreateGraph = create_graph;
    shim_editor.AddInitializerToGraph = add_constant;
    shim_editor.CreateNode = create_node;
    shim_editor.CreateSessionFromModel = create_session;
    return &shim_api;
}

const OrtApiBase *OrtGetApiBase(void) {
    void *runtime = dlopen(getenv("SHIM_RUNTIME"), RTLD_NOW);
    if (!runtime) {
        fprintf(stderr, "%s\n", dlerror());
        abort();
    }
    __typeof__(OrtGetApiBase) *get_real_base = dlsym(runtime, "OrtGetApiBase");
    real_base = get_real_base();

    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    device_memory = mmap(NULL, memory_size, PROT_NONE, flags, -1, 0);
    host_memory = mmap(NULL, memory_size, PROT_READ | PROT_WRITE, flags, -1, 0);

    static OrtApiBase base;
    base = (OrtApiBase){get_api, real_base->GetVersionString};
    return &base;
}
