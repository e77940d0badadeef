// What the files of this binding share.
#include "include/CONNXRuntime.h"
#include "upstream/onnxruntime_c_api.h"

_Static_assert(OX_API_VERSION == ORT_API_VERSION, "the header is that of the oldest supported library");

struct ox_library {
    const OrtApiBase *base;
    const OrtApi *api;
    const OrtModelEditorApi *editor;
    OrtEnv *environment;
    /// Describes main memory.
    OrtMemoryInfo *memory;
    OrtAllocator *allocator;
    char *path;
};

struct ox_graph {
    const ox_library *library;
    OrtGraph *graph;
};

/// The message of a status, which is released; NULL for success.
char *ox_message(const ox_library *library, OrtStatus *status);

/// Returns the message of a call that fails. Needs a variable `library`.
#define TRY(...)                                          \
    do {                                                  \
        char *failure = ox_message(library, __VA_ARGS__); \
        if (failure) return failure;                      \
    } while (0)

/// A value over memory that stays the caller's.
char *ox_value_over(const ox_library *library, const OrtMemoryInfo *memory, const ox_tensor *tensor, OrtValue **value);

typedef struct ox_operator ox_operator;

/// Adds the operator for `settings->kernels` to a session's options. It must outlive the session, and is made also by a failure.
char *ox_operator_add(const ox_library *library, OrtSessionOptions *options, const ox_settings *settings, ox_operator **operator);
void ox_operator_destroy(ox_operator *operator);

/// CUDA keeps a thread's last error, and the provider would take it for one of its next kernel.
void ox_gpu_clear_error(void);
