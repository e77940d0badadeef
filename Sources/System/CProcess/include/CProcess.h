// Locks that end with their process, and what a process writes down when it crashes.
#ifndef CPROCESS_H
#define CPROCESS_H

#include <stdint.h>

// Locks `length` bytes of an open file from `offset` on, for this opening of the file; they need not exist. The kernel
// drops the lock when the last descriptor of the opening is closed, whatever ends the process.
// Returns 0, EAGAIN where another opening has the lock, or another error number.
int cprocess_lock(int file, int64_t offset, int64_t length);

int cprocess_unlock(int file, int64_t offset, int64_t length);

// Whether another opening of the file has a lock on any of these bytes. Asking takes no lock.
int cprocess_is_locked(int file, int64_t offset, int64_t length);

// Makes a pipe that the children of other threads do not inherit. Swift's Glibc lacks pipe2. Returns 0, or -1 with errno.
int cprocess_pipe(int *ends);

// Whether the file's disk has the locks that SQLite uses: 0, or an error number.
int cprocess_check_locks(int file, int64_t offset);

// After this, a signal that tells of a fault (SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP) writes its number as
// two digits at `offset` of `file` before the process ends as it would have. Returns a number for
// `cprocess_forget_crashes`, or -1 where no place is left.
int cprocess_note_crashes(int file, int64_t offset);

void cprocess_forget_crashes(int number);

// Writes what standard output still holds. Returns 0, or an error number where anything printed so far was lost.
int cprocess_flush_output(void);

#endif
