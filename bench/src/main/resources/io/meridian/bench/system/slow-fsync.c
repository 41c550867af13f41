// SPDX-License-Identifier: Apache-2.0
//
// A library for LD_PRELOAD that sleeps for DELAY_NANOS after each fsync and fdatasync. Each process counts its calls in
// the file $SLOW_FSYNC_COUNTS/<pid>, as a 64-bit integer. See Disk.java.

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static pthread_once_t once = PTHREAD_ONCE_INIT;
// Stays null if the file cannot be mapped; the benchmark then finds no count, and reports that.
static uint64_t *count;

static void map_count(void) {
    const char *folder = getenv("SLOW_FSYNC_COUNTS");
    if (folder == NULL) {
        return;
    }
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%d", folder, (int) getpid());
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0) {
        return;
    }
    if (ftruncate(fd, sizeof *count) == 0) {
        void *mapped = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        count = mapped == MAP_FAILED ? NULL : mapped;
    }
    close(fd);
}

static int delayed(long call, int fd) {
    int result = (int) syscall(call, fd);
    int error = errno;
    struct timespec left = {0, DELAY_NANOS};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
    pthread_once(&once, map_count);
    if (count != NULL) {
        __atomic_fetch_add(count, 1, __ATOMIC_RELAXED);
    }
    errno = error;
    return result;
}

int fsync(int fd) {
    return delayed(SYS_fsync, fd);
}

int fdatasync(int fd) {
    return delayed(SYS_fdatasync, fd);
}
