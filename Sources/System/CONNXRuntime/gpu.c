// NVIDIA's driver and CUDA's runtime, once they are preloaded.
#define _GNU_SOURCE
#include "binding.h"

#include <dlfcn.h>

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

_Bool ox_gpu_choose(int index) {
    int (*choose)(int) = (int (*)(int))dlsym(RTLD_DEFAULT, "cudaSetDevice");
    return choose && choose(index) == 0;
}

static _Bool measure_gpu_memory(int index, size_t *unused, size_t *total) {
    int (*memory)(size_t *, size_t *) = (int (*)(size_t *, size_t *))dlsym(RTLD_DEFAULT, "cudaMemGetInfo");
    return memory && ox_gpu_choose(index) && memory(unused, total) == 0;
}

size_t ox_gpu_free_memory(int index) {
    size_t unused = 0, total = 0;
    return measure_gpu_memory(index, &unused, &total) ? unused : 0;
}

size_t ox_gpu_total_memory(int index) {
    size_t unused = 0, total = 0;
    return measure_gpu_memory(index, &unused, &total) ? total : 0;
}

void ox_gpu_clear_error(void) {
    int (*clear)(void) = (int (*)(void))dlsym(RTLD_DEFAULT, "cudaGetLastError");
    if (clear) clear();
}

void *ox_gpu_allocate(int index, size_t bytes) {
    int (*allocate)(void **, size_t) = (int (*)(void **, size_t))dlsym(RTLD_DEFAULT, "cudaMalloc");
    void *block = NULL;
    if (allocate && ox_gpu_choose(index) && allocate(&block, bytes) == 0) return block;
    ox_gpu_clear_error();
    return NULL;
}

void ox_gpu_release(int index, void *block) {
    int (*release)(void *) = (int (*)(void *))dlsym(RTLD_DEFAULT, "cudaFree");
    if (release && ox_gpu_choose(index)) release(block);
}

static _Bool copied(int index, const void *source, void *target, size_t bytes, int direction) {
    typedef int copier(void *, const void *, size_t, int);
    copier *copy = (copier *)dlsym(RTLD_DEFAULT, "cudaMemcpy");
    return copy && ox_gpu_choose(index) && copy(target, source, bytes, direction) == 0;
}

_Bool ox_gpu_read(int index, const void *source, void *target, size_t bytes) {
    enum { device_to_host = 2 };
    return copied(index, source, target, bytes, device_to_host);
}

_Bool ox_gpu_write(int index, const void *source, void *target, size_t bytes) {
    enum { host_to_device = 1 };
    // cudaMemcpy returns while the last bytes are on their way, and the streams of sessions do not wait for its stream.
    int (*wait)(void *) = (int (*)(void *))dlsym(RTLD_DEFAULT, "cudaStreamSynchronize");
    return wait && copied(index, source, target, bytes, host_to_device) && wait(NULL) == 0;
}
