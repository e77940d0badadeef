#include "COpenBLAS.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Every character argument of a Fortran routine has its length at the end, hidden. */
typedef void dsyrk_function(const char *, const char *, const int32_t *, const int32_t *, const double *, const double *,
                            const int32_t *, const double *, double *, const int32_t *, size_t, size_t);
typedef void dgemm_function(const char *, const char *, const int32_t *, const int32_t *, const int32_t *,
                            const double *, const double *, const int32_t *, const double *, const int32_t *,
                            const double *, double *, const int32_t *, size_t, size_t);
typedef void sgemm_function(const char *, const char *, const int32_t *, const int32_t *, const int32_t *, const float *,
                            const float *, const int32_t *, const float *, const int32_t *, const float *, float *,
                            const int32_t *, size_t, size_t);
typedef void dpotrf_function(const char *, const int32_t *, double *, const int32_t *, int32_t *, size_t);
typedef void dsygst_function(const int32_t *, const char *, const int32_t *, double *, const int32_t *, const double *,
                             const int32_t *, int32_t *, size_t);
typedef void dsyevd_function(const char *, const char *, const int32_t *, double *, const int32_t *, double *, double *,
                             const int32_t *, int32_t *, const int32_t *, int32_t *, size_t, size_t);
typedef void dgesdd_function(const char *, const int32_t *, const int32_t *, double *, const int32_t *, double *,
                             double *, const int32_t *, double *, const int32_t *, double *, const int32_t *, int32_t *,
                             int32_t *, size_t);

static struct {
    dsyrk_function *dsyrk;
    dgemm_function *dgemm;
    sgemm_function *sgemm;
    dpotrf_function *dpotrf;
    dsygst_function *dsygst;
    dsyevd_function *dsyevd;
    dgesdd_function *dgesdd;
    const char *(*description)(void);
    /* Builds without threads share their buffers between callers, whose results then are wrong now and then. */
    int is_serial;
    /* Calls that are running, and buffers that the library has mapped for them. */
    int calls, buffers;
    pthread_mutex_t lock;
    pthread_cond_t left;
} library = {.lock = PTHREAD_MUTEX_INITIALIZER, .left = PTHREAD_COND_INITIALIZER};

static void *symbol(void *handle, const char *name) {
    void *found = handle ? dlsym(handle, name) : NULL;
    if (found) return found;
    fprintf(stderr, "error: %s. Install OpenBLAS (Debian package libopenblas0-pthread).\n", dlerror());
    _exit(69);
}

/* The kernels for this CPU's instructions. A version that is older than the CPU would take those of a Pentium 4. */
static const char *core_type(void) {
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx512vl") && __builtin_cpu_supports("avx512dq")) return "SkylakeX";
    if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma")) return "Haswell";
#endif
    return NULL;
}

/* NULL removes the variable. Returns a copy of its earlier value, or NULL. */
static char *exchange_variable(const char *name, const char *value) {
    const char *given = getenv(name);
    char *before = given ? strdup(given) : NULL;
    if (value) setenv(name, value, 1); else unsetenv(name);
    return before;
}

static void *open_library(void) {
    static pthread_mutex_t environment = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&environment);
    /* The library reads the variables while it is loaded; other programs that this one starts must not. */
    static const char threads_name[] = "OPENBLAS_NUM_THREADS", core_name[] = "OPENBLAS_CORETYPE";
    const int chooses_core = !getenv(core_name);
    char *threads = exchange_variable(threads_name, "1");
    if (chooses_core) exchange_variable(core_name, core_type());
    void *handle = dlopen("libopenblas.so.0", RTLD_NOW | RTLD_LOCAL);
    if (chooses_core) unsetenv(core_name);
    free(exchange_variable(threads_name, threads));
    free(threads);
    pthread_mutex_unlock(&environment);
    return handle;
}

static void load(void) {
    void *handle = open_library();
    library.dsyrk = (dsyrk_function *)symbol(handle, "dsyrk_");
    library.dgemm = (dgemm_function *)symbol(handle, "dgemm_");
    library.sgemm = (sgemm_function *)symbol(handle, "sgemm_");
    library.dpotrf = (dpotrf_function *)symbol(handle, "dpotrf_");
    library.dsygst = (dsygst_function *)symbol(handle, "dsygst_");
    library.dsyevd = (dsyevd_function *)symbol(handle, "dsyevd_");
    library.dgesdd = (dgesdd_function *)symbol(handle, "dgesdd_");
    library.description = (const char *(*)(void))symbol(handle, "openblas_get_config");
    enum { serial, threads, openmp };
    library.is_serial = ((int (*)(void))symbol(handle, "openblas_get_parallel"))() != threads;
}

static void require_library(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
}

/* The library maps a buffer of this size for every call that runs at the same time and keeps it for later ones. Where it
 * gets none, it tries again for ever. It takes itself less than the second size. */
enum { buffer_bytes = 128 << 20, library_bytes = 64 << 20 };

static int fits(size_t bytes) {
    void *place = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    return place != MAP_FAILED && munmap(place, bytes) == 0;
}

/* Has one more buffer mapped if there is room for it. Called with the lock held while all buffers are in use. */
static int add_buffer(void) {
    if (!fits(buffer_bytes)) return 0;
    const int32_t size = 1;
    const double zero = 0;
    double a = 0, c = 0;
    library.dsyrk("L", "N", &size, &size, &zero, &a, &size, &zero, &c, &size, 1, 1);
    library.buffers++;
    return 1;
}

int32_t openblas_has_room(void) {
    pthread_mutex_lock(&library.lock);
    int32_t has_room = library.buffers > 0;
    /* A library that cannot be loaded ends the program. Newer versions map one buffer more while they are loaded. */
    if (!has_room && fits(2 * buffer_bytes + library_bytes)) {
        require_library();
        has_room = add_buffer();
    }
    pthread_mutex_unlock(&library.lock);
    return has_room;
}

/* Waits for the buffer of another call where there is no room for one more. */
static void enter(void) {
    require_library();
    pthread_mutex_lock(&library.lock);
    while (library.calls > 0 && (library.is_serial || (library.calls == library.buffers && !add_buffer()))) {
        pthread_cond_wait(&library.left, &library.lock);
    }
    if (library.buffers == 0 && !add_buffer()) {
        fprintf(stderr, "error: out of memory: OpenBLAS needs %d MiB\n", buffer_bytes >> 20);
        _exit(1);
    }
    library.calls++;
    pthread_mutex_unlock(&library.lock);
}

static void leave(void) {
    pthread_mutex_lock(&library.lock);
    library.calls--;
    pthread_cond_signal(&library.left);
    pthread_mutex_unlock(&library.lock);
}

void openblas_add_gram(int32_t n, int32_t k, const double *a, double *c) {
    const double one = 1;
    enter();
    library.dsyrk("L", "N", &n, &k, &one, a, &n, &one, c, &n, 1, 1);
    leave();
}

void openblas_product(int32_t m, int32_t n, int32_t k, const double *a, const double *b, double *c) {
    const double one = 1, zero = 0;
    enter();
    library.dgemm("T", "N", &m, &n, &k, &one, a, &k, b, &k, &zero, c, &m, 1, 1);
    leave();
}

void openblas_product_single(int32_t m, int32_t n, int32_t k, const float *a, const float *b, float *c, int32_t ldc) {
    const float one = 1, zero = 0;
    enter();
    library.sgemm("T", "N", &m, &n, &k, &one, a, &k, b, &k, &zero, c, &ldc, 1, 1);
    leave();
}

int32_t openblas_cholesky(int32_t n, double *a) {
    int32_t status = 0;
    enter();
    library.dpotrf("L", &n, a, &n, &status, 1);
    leave();
    return status;
}

void openblas_congruence(int32_t n, double *a, const double *l) {
    const int32_t kind = 2;
    int32_t status = 0;
    enter();
    library.dsygst(&kind, "L", &n, a, &n, l, &n, &status, 1);
    leave();
}

int32_t openblas_eigen(int32_t with_vectors, int32_t n, double *a, double *w, double *work, int32_t lwork,
                       int32_t *iwork, int32_t liwork) {
    int32_t status = 0;
    enter();
    library.dsyevd(with_vectors ? "V" : "N", "L", &n, a, &n, w, work, &lwork, iwork, &liwork, &status, 1, 1);
    leave();
    return status;
}

int32_t openblas_singular_values(int32_t m, int32_t n, double *a, double *s, double *work, int32_t lwork,
                                 int32_t *iwork) {
    const int32_t one = 1;
    double unused[2];
    int32_t status = 0;
    enter();
    library.dgesdd("N", &m, &n, a, &m, s, &unused[0], &one, &unused[1], &one, work, &lwork, iwork, &status, 1);
    leave();
    return status;
}

const char *openblas_description(void) {
    require_library();
    return library.description();
}

char *openblas_copy_description(void) {
    /* Newer versions map a buffer while they are loaded, and end the process if that fails. */
    void *handle = fits(buffer_bytes + library_bytes) ? open_library() : NULL;
    if (!handle) return NULL;
    const char *(*describe)(void) = (const char *(*)(void))dlsym(handle, "openblas_get_config");
    char *description = describe ? strdup(describe()) : NULL;
    dlclose(handle);
    return description;
}
