/*
 * For --sync-delay, ../run compiles this library with DELAY_MILLIS and preloads it into all processes. While the file
 * that BENCHMARK_DELAY_SWITCH names exists, each sync takes that much longer.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static void delay(void) {
    int before = errno;
    const char *file = getenv("BENCHMARK_DELAY_SWITCH");
    if (file != NULL && access(file, F_OK) == 0) {
        struct timespec left = {DELAY_MILLIS / 1000, DELAY_MILLIS % 1000 * 1000000L};
        while (nanosleep(&left, &left) != 0 && errno == EINTR) {}
    }
    errno = before;
}

int fsync(int file) {
    delay();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    delay();
    return syscall(SYS_fdatasync, file);
}

int msync(void *address, size_t length, int flags) {
    if (flags & MS_SYNC) {
        delay();
    }
    return syscall(SYS_msync, address, length, flags);
}
