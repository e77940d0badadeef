// Stands between i2vbench and ONNX Runtime, and prints what the device was given and how much CPU time it took.
//
// METER_RUNTIME names the real library. With METER_SKIPS=1, graphs are not run, and their results are small pseudorandom
// numbers, like the flow of a static video. Otherwise the program must use one thread, since only the caller's time is counted.
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// Places in the tables of version 22 of the interface; see onnxruntime_c_api.h.
enum { Run = 9, CreateTensorWithData = 49, GetModelEditorApi = 291, api_entries = 293 };
enum { CreateSessionFromModel = 14, editor_entries = 15 };

typedef struct {
    void **(*get_api)(uint32_t);
    const char *(*get_version)(void);
} api_base;

static const api_base *real_base;
static void **real_api, **real_editor;
static void *api[api_entries], *editor[editor_entries];
static float noise[1 << 20];

/// The program wraps the inputs and then the outputs of a run just before it.
enum { remembered = 256 };
static _Thread_local struct { char *data; size_t bytes; } buffers[remembered];
static _Thread_local size_t buffer_count;
/// The speed trial multiplies ever larger square matrices, until a run takes 20 ms.
static _Thread_local int is_speed_trial;

static double thread_seconds(void) {
    struct timespec time;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void *create_tensor(void *memory, void *data, size_t bytes, int64_t *shape, size_t rank, int type, void *value) {
    is_speed_trial = rank == 2 && shape[0] == shape[1];
    buffers[buffer_count % remembered].data = data;
    buffers[buffer_count++ % remembered].bytes = bytes;
    return ((__typeof__(&create_tensor))real_api[CreateTensorWithData])(memory, data, bytes, shape, rank, type, value);
}

static void *create_session(void *environment, void *model, void *options, void *session) {
    double start = thread_seconds();
    void *status = ((__typeof__(&create_session))real_editor[CreateSessionFromModel])(environment, model, options, session);
    fprintf(stderr, "meter: %.6f seconds, 0 bytes\n", thread_seconds() - start);
    return status;
}

static void *run(
    void *session, void *options, void *input_names, void *inputs, size_t input_count, void *output_names,
    size_t output_count, void *outputs
) {
    double start = thread_seconds();
    int skips = atoi(getenv("METER_SKIPS"));
    size_t total = 0;
    for (size_t back = 1; back <= input_count + output_count; back++) {
        size_t place = (buffer_count - back) % remembered, bytes = buffers[place].bytes;
        total += bytes;
        if (!skips || back > output_count) continue;
        for (size_t done = 0; done < bytes; done += sizeof noise) {
            memcpy(buffers[place].data + done, noise, bytes - done < sizeof noise ? bytes - done : sizeof noise);
        }
    }
    if (is_speed_trial) usleep(25000);
    void *status = NULL;
    if (!skips) {
        status = ((__typeof__(&run))real_api[Run])(
            session, options, input_names, inputs, input_count, output_names, output_count, outputs);
    }
    fprintf(stderr, "meter: %.6f seconds, %zu bytes\n", thread_seconds() - start, total);
    return status;
}

static void **get_editor(void) { return editor; }

static void **get_api(uint32_t version) {
    real_api = real_base->get_api(version);
    real_editor = ((__typeof__(&get_editor))real_api[GetModelEditorApi])();
    memcpy(api, real_api, sizeof api);
    memcpy(editor, real_editor, sizeof editor);
    api[Run] = run;
    api[CreateTensorWithData] = create_tensor;
    api[GetModelEditorApi] = get_editor;
    editor[CreateSessionFromModel] = create_session;
    for (size_t index = 0; index < sizeof noise / sizeof *noise; index++) noise[index] = (float)drand48();
    return api;
}

const api_base *OrtGetApiBase(void) {
    static api_base base;
    void *library = dlopen(getenv("METER_RUNTIME"), RTLD_NOW | RTLD_LOCAL);
    if (!library) {
        fprintf(stderr, "METER_RUNTIME: %s\n", dlerror());
        exit(1);
    }
    real_base = ((__typeof__(&OrtGetApiBase))dlsym(library, "OrtGetApiBase"))();
    base = (api_base){get_api, real_base->get_version};
    return &base;
}
