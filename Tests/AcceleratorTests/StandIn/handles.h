// Handles of cuBLAS and cuDNN take device memory outside ONNX Runtime's pools. The stand-in for CUDA's runtime counts it.
#include <dlfcn.h>
#include <stdlib.h>

/// Returns whether there was enough memory.
static int take_handle(void **handle, const char *variable) {
    size_t mebibytes = getenv(variable) ? atol(getenv(variable)) : 8;
    return ((int (*)(void **, size_t))dlsym(RTLD_DEFAULT, "cudaMalloc"))(handle, mebibytes << 20) == 0;
}

static int release_handle(void *handle) { return ((int (*)(void *))dlsym(RTLD_DEFAULT, "cudaFree"))(handle); }
