// A stand-in for libcudart: host memory and no kernels. scripts/check-cuda-faults builds it.
// Once the file $FAKE_CUDA_BROKEN has existed, calls fail with error 700, as they do after a real fault.
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int status(void) {
    static int broken;
    const char *path = getenv("FAKE_CUDA_BROKEN");
    broken = broken || (path && !access(path, F_OK));
    return broken ? 700 : 0;
}

#define UNLESS_BROKEN(action) { if (status()) return 700; action; return 0; }
#define ALLOCATE(pointer, size) UNLESS_BROKEN(if (posix_memalign(pointer, 256, (size) ? (size) : 1)) return 2)

int cudaMalloc(void **p, size_t n) ALLOCATE(p, n)
int cudaMallocHost(void **p, size_t n) ALLOCATE(p, n)
int cudaHostAlloc(void **p, size_t n, int flags) ALLOCATE(p, n)
int cudaFree(void *p) UNLESS_BROKEN(free(p))
int cudaFreeHost(void *p) UNLESS_BROKEN(free(p))
int cudaMemcpy(void *to, void *from, size_t n, int kind) UNLESS_BROKEN(memmove(to, from, n))
int cudaMemcpyAsync(void *to, void *from, size_t n, int kind, void *stream) UNLESS_BROKEN(memmove(to, from, n))
int cudaMemset(void *p, int value, size_t n) UNLESS_BROKEN(memset(p, value, n))
int cudaMemsetAsync(void *p, int value, size_t n, void *stream) UNLESS_BROKEN(memset(p, value, n))
int cudaMemGetInfo(size_t *available, size_t *total) UNLESS_BROKEN(*available = *total = 16ul << 30)

int cudaStreamCreate(void **stream) ALLOCATE(stream, 8)
int cudaStreamCreateWithFlags(void **stream, int flags) ALLOCATE(stream, 8)
int cudaEventCreate(void **event) ALLOCATE(event, 8)
int cudaEventCreateWithFlags(void **event, int flags) ALLOCATE(event, 8)
int cudaStreamIsCapturing(void *stream, int *capturing) UNLESS_BROKEN(*capturing = 0)
int cudaLaunchHostFunc(void *stream, void (*function)(void *), void *argument) UNLESS_BROKEN(function(argument))

int cudaGetDevice(int *device) { *device = 0; return 0; }
int cudaSetDevice(int device) { return 0; }
int cudaGetDeviceCount(int *count) { *count = 1; return 0; }
int cudaDriverGetVersion(int *version) { *version = 13000; return 0; }
int cudaRuntimeGetVersion(int *version) { *version = 13000; return 0; }

// Compute capability 8.0, and 1,024 for every limit.
int cudaDeviceGetAttribute(int *value, int attribute, int device) { *value = attribute == 75 ? 8 : attribute == 76 ? 0 : 1024; return 0; }
int cudaGetDeviceProperties(char *properties, int device) {
    int *fields = (int *)properties;
    for (int i = 64; i < 160; i++) fields[i] = 1024;
    strcpy(properties, "fake");
    fields[90] = 8;
    fields[91] = 0;
    return 0;
}

const char *cudaGetErrorString(int error) { return error ? "an illegal memory access was encountered" : "no error"; }
const char *cudaGetErrorName(int error) { return error ? "cudaErrorIllegalAddress" : "cudaSuccess"; }
void **__cudaRegisterFatBinary(void *binary) { static void *handle[4]; return handle; }
