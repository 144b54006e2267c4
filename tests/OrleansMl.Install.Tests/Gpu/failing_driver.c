// A Vulkan driver that forwards to the library DRIVER, and reports a lost device for as long as the file MARKER exists.
// The few declarations follow the Vulkan loader's driver interface, so that no Vulkan headers are needed.
#include <dlfcn.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

enum { VK_ERROR_DEVICE_LOST = -4 };

typedef void *(*Lookup)(void *owner, const char *name);
typedef int (*Submit)(void *queue, uint32_t count, const void *submits, uint64_t fence);

static Lookup real_device_lookup;
static Submit real_submit;

static void *from_driver(const char *name) { return dlsym(dlopen(DRIVER, RTLD_NOW), name); }

static int submit(void *queue, uint32_t count, const void *submits, uint64_t fence) {
    return access(MARKER, F_OK) == 0 ? VK_ERROR_DEVICE_LOST : real_submit(queue, count, submits, fence);
}

static void *device_lookup(void *device, const char *name);

static void *intercept(const char *name, void *function) {
    if (function && strcmp(name, "vkQueueSubmit") == 0) {
        real_submit = (Submit)function;
        return (void *)submit;
    }
    if (function && strcmp(name, "vkGetDeviceProcAddr") == 0) {
        real_device_lookup = (Lookup)function;
        return (void *)device_lookup;
    }
    return function;
}

static void *device_lookup(void *device, const char *name) { return intercept(name, real_device_lookup(device, name)); }

void *vk_icdGetInstanceProcAddr(void *instance, const char *name) {
    return intercept(name, ((Lookup)from_driver("vk_icdGetInstanceProcAddr"))(instance, name));
}

int vk_icdNegotiateLoaderICDInterfaceVersion(uint32_t *version) {
    return ((int (*)(uint32_t *))from_driver("vk_icdNegotiateLoaderICDInterfaceVersion"))(version);
}
