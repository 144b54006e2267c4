using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using OrleansMl.Platform;

namespace OrleansMl.Silo.Operations;

/// <summary>Gives memory that native code has freed back to the system, once a minute.</summary>
/// <remarks>
/// glibc keeps it for the threads that took it, in up to eight arenas a processor. The runtime's compiler takes up to 10 MiB for a method
/// and does so on a new thread every few minutes, for as long as code that is new or newly hot comes by: a silo would grow for hours.
/// </remarks>
internal sealed class FreedMemory(TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Other C libraries have no such function and no such arenas.
        if (
            !HostPlatform.HasLinuxFacilities
            || !NativeLibrary.TryLoad("libc.so.6", out var library)
            || !NativeLibrary.TryGetExport(library, "malloc_trim", out _)
        )
            return;
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            _ = Trim(0);
    }

    [SupportedOSPlatform("linux")]
    [DllImport("libc", EntryPoint = "malloc_trim")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Trim(nint keep);
}
