using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace OrleansMl.Platform;

/// <summary>The C library's heap.</summary>
public static class NativeHeap
{
    // Other C libraries than glibc have no such function, and no arenas that retain freed memory.
    private static readonly bool CanTrim =
        HostPlatform.HasLinuxFacilities
        && NativeLibrary.TryLoad("libc.so.6", out var library)
        && NativeLibrary.TryGetExport(library, "malloc_trim", out _);

    /// <summary>Returns freed memory to the operating system, where that is possible.</summary>
    public static void Trim()
    {
        if (HostPlatform.HasLinuxFacilities && CanTrim)
            _ = MallocTrim(0);
    }

    [SupportedOSPlatform("linux")]
    [DllImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MallocTrim(nint keep);
}
