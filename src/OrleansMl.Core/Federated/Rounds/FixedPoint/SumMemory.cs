using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using OrleansMl.Platform;

namespace OrleansMl.Core.Federated.Rounds.FixedPoint;

/// <summary>
/// Numbers outside the collected heap: two models' worth of memory a sum, which has to go back when the round ends and not when
/// a collection of large objects comes by.
/// </summary>
internal sealed class SumMemory : SafeHandleZeroOrMinusOneIsInvalid
{
    public SumMemory()
        : base(ownsHandle: true) { }

    /// <summary>From here on larger pages are worth asking for.</summary>
    private const long LargeBytes = 4 << 20;

    /// <summary>Takes memory; its content is what was there.</summary>
    /// <exception cref="OutOfMemoryException">There is not enough.</exception>
    public static SumMemory Take(long elements)
    {
        var bytes = checked(Math.Max(1, elements) * sizeof(long));
        var memory = new SumMemory();
        memory.SetHandle(Marshal.AllocHGlobal((nint)bytes));
        if (HostPlatform.HasLinuxFacilities && bytes >= LargeBytes)
            AskForLargePages(memory.handle, bytes);
        return memory;
    }

    /// <summary>A piece of it, for as long as the caller keeps this from being released.</summary>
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
    /// The first touch of each page costs about as much as summing a few updates into it; with pages of 2 MiB there are 512 times
    /// fewer. Advice: where the system doesn't take it, all works as before.
    /// </summary>
    [SupportedOSPlatform("linux")]
    private static void AskForLargePages(nint address, long bytes)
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
