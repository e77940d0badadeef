#include "CLocale.h"

#include <limits.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static locale_t utf8;

static locale_t open_utf8(void) { return newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0); }

/* The packages have a copy in the program's folder, because a container or an old system may have none. */
static locale_t open_packed_utf8(void) {
    char folder[PATH_MAX] = {0};
    if (readlink("/proc/self/exe", folder, sizeof folder - 1) <= 0) return (locale_t)0;
    *strrchr(folder, '/') = 0;
    /* Only LOCPATH can name another folder. It is restored, because child processes need the machine's locales. */
    const char *inherited = getenv("LOCPATH");
    setenv("LOCPATH", folder, 1);
    const locale_t packed = open_utf8();
    if (inherited) {
        setenv("LOCPATH", inherited, 1);
    } else {
        unsetenv("LOCPATH");
    }
    return packed;
}

/* This runs before `main`, because the environment cannot be changed safely once there are threads. */
__attribute__((constructor)) static void load(void) {
    utf8 = open_utf8();
    if (!utf8) utf8 = open_packed_utf8();
}

void *locale_use_utf8(void) { return uselocale(utf8); }

void locale_restore(void *former) { uselocale(former); }
