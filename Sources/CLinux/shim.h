// Exposes the Linux file calls that Swift's Glibc module lacks. This file must contain no logic.
#ifndef CREDENCE_CLINUX_SHIM_H
#define CREDENCE_CLINUX_SHIM_H

#include <asm/unistd.h>
#include <linux/stat.h>
#include <sys/xattr.h>

/// O_PATH has this value on x86-64 and ARM64. glibc defines it only with _GNU_SOURCE.
static const int clinux_open_path_only = 010000000;

static inline long clinux_statx(int directory, const char *name, int flags, struct statx *result) {
    extern long syscall(long number, ...);
    return syscall(__NR_statx, directory, name, flags, STATX_BASIC_STATS, result);
}

static inline long clinux_tee(int input, int output, unsigned long length) {
    extern long syscall(long number, ...);
    return syscall(__NR_tee, input, output, length, 0);
}

#endif
