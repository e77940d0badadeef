/* The definitions from which libraries.sh builds a stub of the library named LIBRARY. */

/* Declared here because a stub may define names that the system's headers also declare. */
int dprintf(int descriptor, const char *format, ...);
void _exit(int status);

/* Returning is not safe: 0 means success to many callers, which would then use results that were never written. */
static void fail(const char *function) {
    dprintf(2,
            "error: %s of %s was called, but this package of i2vbench does not include that library. If an input file needs "
            "it, convert the file to H.264 or PNG, or build i2vbench from source.\n",
            function, LIBRARY);
    _exit(69);
}

#define FAILS(name) \
    void name(void) { fail(#name); }
#define RETURNS_ZERO(name) \
    long name(void) { return 0; }
#define VARIABLE(name) char name[4096];
