// libuv as Swift sees it. Only macros, variadic functions and declarations that the Swift
// importer cannot reach belong here; no decisions.
#ifndef CREDENCE_CUV_SHIM_H
#define CREDENCE_CUV_SHIM_H

#include <malloc.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/types.h>
#include <time.h>
#include <uv.h>

// glibc hides these three unless _GNU_SOURCE is defined before its first header, which a module map
// cannot do: `struct ucred` of unix(7), pthread_setname_np(3) and accept4(2).
struct credence_ucred {
    pid_t pid;
    uid_t uid;
    gid_t gid;
};
int pthread_setname_np(pthread_t thread, const char *name);
int accept4(int descriptor, struct sockaddr *address, socklen_t *length, int flags);

// The same applies to fallocate(2), renameat2(2) and their flags.
int fallocate(int descriptor, int mode, off_t offset, off_t length);
int renameat2(int directory, const char *path, int other_directory, const char *other, unsigned int flags);
enum { credence_fallocate_keep_size = 1, credence_rename_exchange = 2 };

// Several C modules declare `timespec` and `timeval`. Which of them Swift picks depends on the files
// that are compiled together, so Swift code does not name these types.
static inline int credence_read_clock(clockid_t clock, int64_t *seconds, int64_t *nanoseconds) {
    struct timespec time = {0, 0};
    int status = clock_gettime(clock, &time);
    *seconds = time.tv_sec;
    *nanoseconds = time.tv_nsec;
    return status;
}

static inline int credence_set_send_timeout(int descriptor, int64_t seconds) {
    struct timeval timeout = {seconds, 0};
    return setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

#endif
