#include <stddef.h>
#include <stdint.h>

// libFuzzer exports this function for programs that have their own `main`, but declares it in no header.
int LLVMFuzzerRunDriver(int *argc, char ***argv, int (*test)(const uint8_t *data, size_t size));
