/* A UTF-8 locale for single calls into libraries that convert text to the locale's character set. */
#ifndef I2VBENCH_CLOCALE_H
#define I2VBENCH_CLOCALE_H

/* Gives this thread the locale C.UTF-8, whatever LANG says, and returns its former locale for `locale_restore`. On a
 * machine without C.UTF-8, the thread keeps its locale. */
void *locale_use_utf8(void);

void locale_restore(void *former);

#endif
