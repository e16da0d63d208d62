// A preloaded library that stands in for a host that is short of CPU time. Each event loop sleeps for at least the
// milliseconds in the file that WAKE_DELAY_FILE names.
#define _GNU_SOURCE
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

static int wake_delay_milliseconds(void) {
    int milliseconds = 0;
    FILE *file = fopen(getenv("WAKE_DELAY_FILE"), "re");
    if (file == NULL) return 0;
    if (fscanf(file, "%d", &milliseconds) != 1) milliseconds = 0;
    fclose(file);
    return milliseconds;
}

int epoll_pwait(int descriptor, struct epoll_event *events, int count, int timeout, const sigset_t *mask) {
    int delay = timeout == 0 ? 0 : wake_delay_milliseconds();
    if (delay > 0) usleep((useconds_t)delay * 1000);
    if (timeout > 0) timeout = timeout > delay ? timeout - delay : 0;
    return (int)syscall(SYS_epoll_pwait, descriptor, events, count, timeout, mask, _NSIG / 8);
}

int epoll_wait(int descriptor, struct epoll_event *events, int count, int timeout) {
    return epoll_pwait(descriptor, events, count, timeout, NULL);
}
