// Opens ONNX Runtime, and reports its errors.
#define _GNU_SOURCE
#include "binding.h"

#include <dlfcn.h>
#include <stdio.h>

char *ox_message(const ox_library *library, OrtStatus *status) {
    if (!status) return NULL;
    char *text = strdup(library->api->GetErrorMessage(status));
    library->api->ReleaseStatus(status);
    return text;
}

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
static void log_error(
    void *state, OrtLoggingLevel severity, const char *category, const char *id, const char *place, const char *text
) {
    (void)state, (void)severity, (void)category, (void)id, (void)place;
    if (!ox_is_out_of_memory(text)) fprintf(stderr, "ONNX Runtime: %s\n", text);
}

static char *start(ox_library *library) {
    const OrtApi *api = library->api;
    // Errors come back as statuses too, but a provider's own are told nowhere else.
    TRY(api->CreateEnvWithCustomLogger(log_error, NULL, ORT_LOGGING_LEVEL_ERROR, "i2vbench", &library->environment));
    TRY(api->CreateCpuMemoryInfo(OrtDeviceAllocator, OrtMemTypeDefault, &library->memory));
    TRY(api->GetAllocatorWithDefaultOptions(&library->allocator));
    return NULL;
}

char *ox_open(const char *path, ox_library **result) {
    void *handle = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    if (!handle) return strdup(dlerror());
    __typeof__(OrtGetApiBase) *get_base = dlsym(handle, "OrtGetApiBase");
    if (!get_base) return strdup("it has no OrtGetApiBase");
    ox_library *library = calloc(1, sizeof *library);
    library->base = get_base();
    library->api = library->base->GetApi(OX_API_VERSION);
    char *failure = NULL;
    if (!library->api) {
        const char *text = "version %s is too old; 1.%d or newer is needed";
        if (asprintf(&failure, text, ox_version(library), OX_API_VERSION) < 0) failure = strdup("too old");
    } else {
        library->editor = library->api->GetModelEditorApi();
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

const char *ox_version(const ox_library *library) { return library->base->GetVersionString(); }

char *ox_providers(const ox_library *library) {
    char **names = NULL;
    int count = 0;
    free(ox_message(library, library->api->GetAvailableProviders(&names, &count)));
    size_t length = 1;
    for (int index = 0; index < count; index++) length += strlen(names[index]) + 1;
    char *text = calloc(length, 1);
    for (int index = 0; index < count; index++) {
        if (index) strcat(text, " ");
        strcat(text, names[index]);
    }
    free(ox_message(library, library->api->ReleaseAvailableProviders(names, count)));
    return text;
}
