// A preloaded library that resolves ADDRESS.chaos.test to ADDRESS, and fails while the file that DNS_FAULT_FILE names exists.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **result) {
    __typeof__(&getaddrinfo) resolve = dlsym(RTLD_NEXT, "getaddrinfo");
    const char *suffix = host == NULL ? NULL : strstr(host, ".chaos.test");
    if (suffix == NULL) return resolve(host, service, hints, result);
    if (access(getenv("DNS_FAULT_FILE"), F_OK) == 0) return EAI_AGAIN;
    char *address = strndup(host, (size_t)(suffix - host));
    int status = resolve(address, service, hints, result);
    free(address);
    return status;
}
