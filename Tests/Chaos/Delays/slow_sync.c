// A preloaded library that delays each sync by the milliseconds in the file that SYNC_DELAY_FILE names.
// It keeps reading the file, so that a stall can be ended.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delay_milliseconds(void) {
    int milliseconds = 0;
    FILE *file = fopen(getenv("SYNC_DELAY_FILE"), "re");
    if (file == NULL) return 0;
    if (fscanf(file, "%d", &milliseconds) != 1) milliseconds = 0;
    fclose(file);
    return milliseconds;
}

static int delayed(long call, int descriptor) {
    for (int waited = 0; waited < delay_milliseconds(); waited += 50) usleep(50000);
    return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return delayed(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return delayed(SYS_fdatasync, descriptor); }
