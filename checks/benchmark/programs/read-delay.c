/*
 * For the suite large, ../run preloads this library into all processes. Each read of a file with the sticky bit takes
 * 0.5 ms longer, as on a network disk. ColdFiles.java sets that bit, which has no other meaning for a file on Linux.
 */
#define _GNU_SOURCE
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Compactions read ahead, so they would not wait for each block. */
static int compacts(void) {
    char thread[16];
    return prctl(PR_GET_NAME, thread) == 0 && strncmp(thread, "rocksdb", 7) == 0;
}

ssize_t pread64(int file, void *to, size_t count, off64_t at) {
    struct stat status;
    if (fstat(file, &status) == 0 && (status.st_mode & S_ISVTX) && !compacts()) {
        /* The kernel adds its timer slack of 50 microseconds. */
        usleep(450);
    }
    return syscall(SYS_pread64, file, to, count, at);
}

ssize_t pread(int file, void *to, size_t count, off_t at) {
    return pread64(file, to, count, at);
}
