using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>Runs in isolation, because it measures the process's memory.</summary>
[Collection(nameof(FreedMemoryTests))]
[CollectionDefinition(nameof(FreedMemoryTests), DisableParallelization = true)]
public sealed class FreedMemoryTests
{
    private const int Mebibyte = 1 << 20;

    [Fact]
    public async Task Memory_freed_by_native_code_is_returned_to_the_system()
    {
        Assert.SkipUnless(NativeLibrary.TryLoad("libc.so.6", out _), "this is not glibc");
        var time = new FakeTimeProvider();
        using var service = new FreedMemory(time);
        await service.StartAsync(TestContext.Current.CancellationToken);
        var kept = FreeAllButOne(mebibytes: 48);
        var before = ResidentMebibytes();

        // The service runs on another thread, so keep advancing the clock until its effect is visible.
        for (var i = 0; i < 600 && ResidentMebibytes() > before - 32; i++)
        {
            time.Advance(TimeSpan.FromMinutes(1));
            await Task.Delay(
                TimeSpan.FromMilliseconds(50),
                TimeProvider.System,
                TestContext.Current.CancellationToken
            );
        }
        Assert.InRange(ResidentMebibytes(), 0, before - 32);
        await service.StopAsync(TestContext.Current.CancellationToken);
        Marshal.FreeHGlobal(kept);
    }

    // The blocks are below the mmap threshold. The last one pins the top of the heap, so that glibc does not trim it automatically.
    private static nint FreeAllButOne(int mebibytes)
    {
        const int Bytes = 64 * 1024;
        var pieces = new nint[mebibytes * Mebibyte / Bytes];
        var touched = new byte[Bytes];
        for (var i = 0; i < pieces.Length; i++)
        {
            pieces[i] = Marshal.AllocHGlobal(Bytes);
            Marshal.Copy(touched, 0, pieces[i], Bytes);
        }
        foreach (var piece in pieces.AsSpan()[..^1])
            Marshal.FreeHGlobal(piece);
        return pieces[^1];
    }

    private static double ResidentMebibytes()
    {
        var line = File.ReadLines("/proc/self/status")
            .First(l => l.StartsWith("RssAnon:", StringComparison.Ordinal));
        return double.Parse(line.Split(' ', '\t')[^2], CultureInfo.InvariantCulture) / 1024;
    }
}
