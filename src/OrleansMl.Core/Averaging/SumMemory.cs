using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using OrleansMl.Platform;

namespace OrleansMl.Core.Averaging;

/// <summary>Unmanaged memory for a sum. A sum is twice the model's size and must be freed when the round ends, not at the next large object heap collection.</summary>
internal sealed class SumMemory : SafeHandleZeroOrMinusOneIsInvalid
{
    public SumMemory()
        : base(ownsHandle: true) { }

    /// <summary>The size from which huge pages are worth requesting.</summary>
    private const long LargeBytes = 4 << 20;

    /// <summary>Allocates uninitialized memory.</summary>
    public static SumMemory Take(long elements)
    {
        var bytes = checked(Math.Max(1, elements) * sizeof(long));
        var memory = new SumMemory();
        memory.SetHandle(Marshal.AllocHGlobal((nint)bytes));
        if (HostPlatform.HasLinuxFacilities && bytes >= LargeBytes)
            RequestLargePages(memory.handle, bytes);
        return memory;
    }

    /// <summary>Returns a slice that is valid only while the caller keeps this handle alive.</summary>
    public Span<long> Slice(long offset, int count) =>
        MemoryMarshal.CreateSpan(
            ref Unsafe.AddByteOffset(
                ref Unsafe.NullRef<long>(),
                handle + (nint)(offset * sizeof(long))
            ),
            count
        );

    protected override bool ReleaseHandle()
    {
        Marshal.FreeHGlobal(handle);
        return true;
    }

    /// <summary>
    /// Requests 2 MiB pages, which cut page faults 512-fold; each fault costs about as much as summing a few updates into the page. The OS may
    /// ignore this advice harmlessly.
    /// </summary>
    [SupportedOSPlatform("linux")]
    private static void RequestLargePages(nint address, long bytes)
    {
        const int HugePage = 14;
        long page = Environment.SystemPageSize;
        var begin = (address + page - 1) / page * page;
        var end = (address + bytes) / page * page;
        _ = MemoryAdvice((nint)begin, (nint)(end - begin), HugePage);
    }

    [SupportedOSPlatform("linux")]
    [DllImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MemoryAdvice(nint address, nint length, int advice);
}
