#define _GNU_SOURCE
#include "include/CProcess.h"

#include <stdio.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

static struct flock range(int64_t offset, int64_t length, short type) {
    return (struct flock){.l_type = type, .l_whence = SEEK_SET, .l_start = offset, .l_len = length, .l_pid = 0};
}

int cprocess_lock(int file, int64_t offset, int64_t length) {
    struct flock lock = range(offset, length, F_WRLCK);
    if (fcntl(file, F_OFD_SETLK, &lock) == 0) return 0;
    return errno == EACCES ? EAGAIN : errno;
}

int cprocess_unlock(int file, int64_t offset, int64_t length) {
    struct flock lock = range(offset, length, F_UNLCK);
    return fcntl(file, F_OFD_SETLK, &lock) == 0 ? 0 : errno;
}

int cprocess_is_locked(int file, int64_t offset, int64_t length) {
    struct flock lock = range(offset, length, F_WRLCK);
    return fcntl(file, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

int cprocess_pipe(int *ends) { return pipe2(ends, O_CLOEXEC); }

int cprocess_check_locks(int file, int64_t offset) {
    struct flock lock = range(offset, 1, F_WRLCK);
    if (fcntl(file, F_SETLK, &lock) != 0) return errno == EAGAIN || errno == EACCES ? 0 : errno;
    lock.l_type = F_UNLCK;
    fcntl(file, F_SETLK, &lock);
    return 0;
}

// Signal handlers may only do what is safe at any moment: read these, write, and go on.
enum { places = 64, signals = 6 };
static const int faults[signals] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};
static struct sigaction earlier[signals];
static _Atomic int files[places];  // The descriptor plus one; 0 where the place is free.
static _Atomic int64_t offsets[places];

static void note(int signal, siginfo_t *details, void *context) {
    (void)context;
    const char digits[2] = {(char)('0' + signal / 10), (char)('0' + signal % 10)};
    for (int place = 0; place < places; place++) {
        int file = atomic_load(&files[place]) - 1;
        if (file >= 0 && pwrite(file, digits, 2, atomic_load(&offsets[place])) < 0) continue;
    }
    // A fault happens again when this returns, and `abort` ends the process itself: the handler that was there before
    // gets it, which may print a backtrace. A signal that was sent from outside ends the process here.
    int is_sent = details->si_code <= 0 && !(signal == SIGABRT && details->si_code == SI_TKILL);
    struct sigaction end = {.sa_handler = SIG_DFL};
    for (int index = 0; index < signals; index++) {
        if (faults[index] == signal) sigaction(signal, is_sent ? &end : &earlier[index], NULL);
    }
    if (details->si_code <= 0) raise(signal);
}

static void install(void) {
    struct sigaction action = {.sa_sigaction = note, .sa_flags = SA_SIGINFO | SA_ONSTACK};
    sigemptyset(&action.sa_mask);
    for (int index = 0; index < signals; index++) sigaction(faults[index], &action, &earlier[index]);
}

int cprocess_note_crashes(int file, int64_t offset) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, install);
    for (int place = 0; place < places; place++) {
        int free = 0;
        // Taken with a descriptor that cannot be written to, until the offset is right.
        if (!atomic_compare_exchange_strong(&files[place], &free, -1)) continue;
        atomic_store(&offsets[place], offset);
        atomic_store(&files[place], file + 1);
        return place;
    }
    return -1;
}

void cprocess_forget_crashes(int number) {
    if (number >= 0) atomic_store(&files[number], 0);
}

int cprocess_flush_output(void) {
    errno = 0;
    if (fflush(stdout) == 0 && !ferror(stdout)) return 0;
    return errno ? errno : EIO;
}

/* glibc reserves an arena of 64 MiB for each thread that allocates. Under `ulimit -v`, a few threads could take all the address
 * space that is left, and the next small allocation would end the program. So each GiB of the limit allows one arena. This has
 * to run before the first thread starts. */
__attribute__((constructor)) static void fit_arenas_to_address_space(void) {
    struct rlimit limit;
    if (getenv("MALLOC_ARENA_MAX") || getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return;
    const rlim_t gibibytes = limit.rlim_cur >> 30;
    const rlim_t by_default = 8 * (rlim_t)sysconf(_SC_NPROCESSORS_ONLN);
    if (gibibytes < by_default) mallopt(M_ARENA_MAX, gibibytes > 1 ? (int)gibibytes : 1);
}
