using System.Globalization;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Measures the CPU time of this process, its children and a database server, without the JIT's background thread.</summary>
internal static class CpuMeter
{
    public static async Task<TimeSpan> MeasureAsync(BenchDatabase database, Func<Task> work)
    {
        // Reading the other processes takes a millisecond of this one's time.
        var others = ReadOthers(database);
        var compiled = ReadCompiler();
        var own = Environment.CpuUsage.TotalTime;

        await work();

        own = Environment.CpuUsage.TotalTime - own;
        var compiling = ReadCompiler()
            .Sum(thread => thread.Value - compiled.GetValueOrDefault(thread.Key));
        return own
            - TimeSpan.FromTicks(compiling / TimeSpan.NanosecondsPerTick)
            + (ReadOthers(database) - others);
    }

    private static TimeSpan ReadOthers(BenchDatabase database) =>
        ProcessTree.ProcessorTimeOfChildren($"{Environment.ProcessId}")
        + database.ServerProcessorTime;

    /// <summary>Returns the nanoseconds of the compiler's thread by its folder. It ends when it is idle, and the next one begins at zero.</summary>
    private static Dictionary<string, long> ReadCompiler()
    {
        Dictionary<string, long> threads = [];
        foreach (var thread in Directory.GetDirectories("/proc/self/task"))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
                    threads[thread] = long.Parse(
                        File.ReadAllText($"{thread}/schedstat").Split(' ')[0],
                        CultureInfo.InvariantCulture
                    );
            }
            catch (IOException)
            {
                // Another thread, which has exited.
            }
        }
        return threads;
    }
}
