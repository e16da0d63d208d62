// Tells ThreadSanitizer about contended uses of Swift's Mutex. They pass the lock through a futex, in a library that is not
// instrumented, so accesses under the lock would be reported as races. Tests/Scripts/sanitize links this file with --wrap.
#include <sanitizer/tsan_interface.h>
#include <stdint.h>

#define SWIFT __attribute__((swiftcall))
#define SELF __attribute__((swift_context))

SWIFT void real_lock(uint32_t thread_id, SELF void *mutex) __asm__("__real_" LOCK_SYMBOL);
SWIFT void real_unlock(SELF void *mutex) __asm__("__real_" UNLOCK_SYMBOL);
SWIFT void lock(uint32_t thread_id, SELF void *mutex) __asm__("__wrap_" LOCK_SYMBOL);
SWIFT void unlock(SELF void *mutex) __asm__("__wrap_" UNLOCK_SYMBOL);

SWIFT void lock(uint32_t thread_id, SELF void *mutex) {
    real_lock(thread_id, mutex);
    __tsan_acquire(mutex);
}

SWIFT void unlock(SELF void *mutex) {
    __tsan_release(mutex);
    real_unlock(mutex);
}
