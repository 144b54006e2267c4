using System.Globalization;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Measures the CPU time of this process, its children and a database server, without the JIT's background thread.</summary>
internal static class CpuMeter
{
    private const int MaxProbes = 1_000;
    private const double QuietLoad = 0.2;

    private static readonly TimeSpan Probe = TimeSpan.FromMilliseconds(10);

    // The last reading of each compiler thread, which still holds after it has ended.
    private static readonly Dictionary<int, TimeSpan> Compilers = [];

    public static async Task<TimeSpan> MeasureAsync(BenchDatabase database, Func<Task> work)
    {
        // Searching for processes and threads takes a millisecond of this one's time.
        var others = ReadOthers(database);
        var compiler = FindCompiler();
        var own = ReadOwn(compiler);

        await work();

        own = ReadOwn(compiler) - own;

        // The thread ends when it has been idle for seconds, and the next one begins at zero.
        if (FindCompiler() is { } next && next != compiler)
            own -= ReadThread(next);
        return own + (ReadOthers(database) - others);
    }

    /// <summary>Waits for background work that belongs to no call, such as the publication of a view after the state was stored.</summary>
    public static async Task WaitUntilQuietAsync()
    {
        var compiler = FindCompiler();
        for (var i = 0; i < MaxProbes; i++)
        {
            var before = ReadOwn(compiler);
            await Task.Delay(Probe, TimeProvider.System);
            if (ReadOwn(compiler) - before < Probe * QuietLoad)
                return;
        }
    }

    private static TimeSpan ReadOthers(BenchDatabase database) =>
        ProcessTree.ProcessorTimeOfChildren($"{Environment.ProcessId}")
        + database.ServerProcessorTime;

    private static TimeSpan ReadOwn(int? compiler) =>
        Environment.CpuUsage.TotalTime
        - (compiler is { } thread ? ReadThread(thread) : TimeSpan.Zero);

    private static TimeSpan ReadThread(int thread) =>
        ProcessTree.ProcessorTimeOfThread(thread) is { } time
            ? Compilers[thread] = time
            : Compilers.GetValueOrDefault(thread);

    private static int? FindCompiler()
    {
        foreach (var thread in Directory.GetDirectories("/proc/self/task"))
        {
            try
            {
                if (
                    File.ReadAllText($"{thread}/comm")
                        .StartsWith(".NET Tiered", StringComparison.Ordinal)
                )
                    return int.Parse(Path.GetFileName(thread), CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // Another thread, which has exited.
            }
        }
        return null;
    }
}
