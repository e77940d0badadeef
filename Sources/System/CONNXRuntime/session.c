// Makes a graph ready for a provider, and runs it.
#define _GNU_SOURCE
#include "binding.h"

struct ox_session {
    const ox_library *library;
    OrtSession *session;
    /// Describes the memory of its GPU; NULL on the CPU.
    OrtMemoryInfo *gpu_memory;
    /// The values of `ox_settings.shared`.
    OrtValue **shared;
    size_t shared_count;
    /// NULL without kernels.
    ox_operator *operator;
};

static char *describe_gpu_memory(const ox_library *library, int gpu, OrtAllocatorType kind, OrtMemoryInfo **memory) {
    return ox_message(library, library->api->CreateMemoryInfo("Cuda", kind, gpu, OrtMemTypeDefault, memory));
}

char *ox_pool_create(const ox_library *library, int gpu) {
    enum { powers_of_two = 0, standard = -1 };
    OrtMemoryInfo *memory = NULL;
    OrtArenaCfg *growth = NULL;
    TRY(library->api->CreateArenaCfg(SIZE_MAX, powers_of_two, standard, standard, &growth));
    char *failure = describe_gpu_memory(library, gpu, OrtArenaAllocator, &memory);
    if (!failure) {
        failure = ox_message(
            library, library->api->CreateAndRegisterAllocatorV2(
                library->environment, "CUDAExecutionProvider", memory, growth, NULL, NULL, 0));
        library->api->ReleaseMemoryInfo(memory);
    }
    library->api->ReleaseArenaCfg(growth);
    return failure;
}

void ox_pool_release(const ox_library *library, int gpu) {
    OrtMemoryInfo *memory = NULL;
    free(describe_gpu_memory(library, gpu, OrtArenaAllocator, &memory));
    if (!memory) return;
    free(ox_message(library, library->api->UnregisterAllocator(library->environment, memory)));
    library->api->ReleaseMemoryInfo(memory);
}

static char *append_cuda(const ox_library *library, OrtSessionOptions *options, const ox_settings *settings) {
    const OrtApi *api = library->api;
    OrtCUDAProviderOptionsV2 *cuda = NULL;
    TRY(api->CreateCUDAProviderOptions(&cuda));
    char *failure = ox_message(
        library, api->UpdateCUDAProviderOptions(cuda, settings->option_names, settings->option_values, settings->option_count));
    if (!failure) failure = ox_message(library, api->SessionOptionsAppendExecutionProvider_CUDA_V2(options, cuda));
    api->ReleaseCUDAProviderOptions(cuda);
    return failure;
}

static char *configure(const ox_library *library, OrtSessionOptions *options, const ox_settings *settings) {
    const OrtApi *api = library->api;
    TRY(api->SetIntraOpNumThreads(options, settings->threads));
    TRY(api->SetSessionGraphOptimizationLevel(options, (GraphOptimizationLevel)settings->optimization));
    if (!settings->provider) {
        // Weights would be copied into the order that its kernels like best.
        TRY(api->AddSessionConfigEntry(options, "session.disable_prepacking", "1"));
        return NULL;
    }
    // What the device cannot run is an error, not a slow detour through the CPU.
    TRY(api->AddSessionConfigEntry(options, "session.disable_cpu_ep_fallback", "1"));
    // With a memory pattern, the second run takes one large block in addition to those that the first run keeps.
    TRY(api->DisableMemPattern(options));
    if (settings->shares_pool) {
        TRY(api->AddSessionConfigEntry(options, "session.use_env_allocators", "1"));
        // Weights would split the pool's large blocks for as long as their session lives.
        TRY(api->AddSessionConfigEntry(options, "session.use_device_allocator_for_initializers", "1"));
    }
    return append_cuda(library, options, settings);
}

static const OrtMemoryInfo *memory_of(const ox_session *session, const ox_tensor *tensor) {
    return tensor->is_on_gpu ? session->gpu_memory : session->library->memory;
}

static char *share_constants(ox_session *session, OrtSessionOptions *options, const ox_settings *settings) {
    const ox_library *library = session->library;
    session->shared = calloc(settings->shared_count, sizeof *session->shared);
    session->shared_count = settings->shared_count;
    for (size_t index = 0; index < settings->shared_count; index++) {
        const ox_tensor *tensor = settings->shared + index;
        char *failure = ox_value_over(library, memory_of(session, tensor), tensor, session->shared + index);
        if (failure) return failure;
        TRY(library->api->AddInitializer(options, settings->shared_names[index], session->shared[index]));
    }
    return NULL;
}

/// A session that is made from a model at once ignores custom operators. So it starts from an empty model, and then gets ours.
static char *create_with_operator(ox_session *session, OrtModel *model, OrtSessionOptions *options, const ox_settings *settings) {
    // In ONNX's encoding: version 9 of the format, version 20 of its operations, and a graph with only a name.
    static const unsigned char empty_model[] = {0x08, 9, 0x42, 4, 0x0A, 0, 0x10, 20, 0x3A, 3, 0x12, 1, 'g'};
    const ox_library *library = session->library;
    const OrtModelEditorApi *editor = library->editor;
    char *failure = ox_operator_add(library, options, settings, &session->operator);
    if (failure) return failure;
    TRY(editor->CreateModelEditorSessionFromArray(library->environment, empty_model, sizeof empty_model, options, &session->session));
    TRY(editor->ApplyModelToModelEditorSession(session->session, model));
    TRY(editor->FinalizeModelEditorSession(session->session, options, NULL));
    return NULL;
}

char *ox_session_create(ox_graph *graph, const ox_settings *settings, ox_session **result) {
    const ox_library *library = graph->library;
    const OrtModelEditorApi *editor = library->editor;
    const char *domains[] = {"", "com.microsoft"};
    const int versions[] = {20, 1};
    OrtModel *model = NULL;
    OrtSessionOptions *options = NULL;
    ox_session *session = calloc(1, sizeof *session);
    session->library = library;
    char *failure = ox_message(library, editor->CreateModel(domains, versions, 2, &model));
    if (!failure) {
        failure = ox_message(library, editor->AddGraphToModel(model, graph->graph));
        if (!failure) graph->graph = NULL;
    }
    if (!failure) failure = ox_message(library, library->api->CreateSessionOptions(&options));
    if (!failure) failure = configure(library, options, settings);
    if (!failure && settings->provider) {
        failure = describe_gpu_memory(library, settings->gpu, OrtDeviceAllocator, &session->gpu_memory);
    }
    if (!failure) failure = share_constants(session, options, settings);
    if (!failure && settings->kernels.start) {
        failure = create_with_operator(session, model, options, settings);
    } else if (!failure) {
        failure = ox_message(library, editor->CreateSessionFromModel(library->environment, model, options, &session->session));
    }
    if (options) library->api->ReleaseSessionOptions(options);
    if (model) library->api->ReleaseModel(model);
    ox_graph_destroy(graph);
    if (failure && settings->provider) ox_gpu_clear_error();
    if (failure) ox_session_destroy(session); else *result = session;
    return failure;
}

char *ox_session_run(
    ox_session *session, const char *const *input_names, const ox_tensor *inputs, size_t input_count,
    const char *const *output_names, const ox_tensor *outputs, size_t output_count, const char *shrunk_pool
) {
    const ox_library *library = session->library;
    const OrtApi *api = library->api;
    size_t count = input_count + output_count;
    OrtValue **values = calloc(count, sizeof *values);
    char *failure = NULL;
    for (size_t index = 0; index < count && !failure; index++) {
        const ox_tensor *tensor = index < input_count ? inputs + index : outputs + index - input_count;
        failure = ox_value_over(library, memory_of(session, tensor), tensor, values + index);
    }
    OrtRunOptions *options = NULL;
    if (!failure && shrunk_pool) failure = ox_message(library, api->CreateRunOptions(&options));
    if (!failure && shrunk_pool) {
        failure = ox_message(library, api->AddRunConfigEntry(options, "memory.enable_memory_arena_shrinkage", shrunk_pool));
    }
    if (!failure) {
        failure = ox_message(
            library, api->Run(
                session->session, options, input_names, (const OrtValue *const *)values, input_count, output_names,
                output_count, values + input_count));
    }
    for (size_t index = 0; index < count; index++) if (values[index]) api->ReleaseValue(values[index]);
    if (options) api->ReleaseRunOptions(options);
    if (failure && session->gpu_memory) ox_gpu_clear_error();
    free(values);
    return failure;
}

void ox_session_destroy(ox_session *session) {
    if (session->session) session->library->api->ReleaseSession(session->session);
    for (size_t index = 0; index < session->shared_count; index++) {
        if (session->shared[index]) session->library->api->ReleaseValue(session->shared[index]);
    }
    free(session->shared);
    ox_operator_destroy(session->operator);
    if (session->gpu_memory) session->library->api->ReleaseMemoryInfo(session->gpu_memory);
    free(session);
}
