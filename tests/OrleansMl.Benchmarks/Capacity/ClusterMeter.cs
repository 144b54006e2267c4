using System.Diagnostics;
using System.Globalization;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>Measures a cluster's CPU time and SQL statements. Unlike elapsed time, these depend little on how many silos share the cores.</summary>
internal sealed class ClusterMeter(BenchCluster cluster, CancellationToken cancellationToken)
{
    /// <summary>Keeps the JIT's background thread alive in silos that start from now on, so that its CPU time stays readable.</summary>
    public static void KeepCompilerThreads() =>
        Environment.SetEnvironmentVariable("DOTNET_TC_BackgroundWorkerTimeoutMs", "FFFFFF");

    public async Task<ClusterUsage> MeasureAsync(Func<Task> work)
    {
        var statements = await CountStatementsAsync();
        var (silos, database) = (ReadSiloCpu(), cluster.Database.ServerProcessorTime);
        var clock = Stopwatch.StartNew();

        await work();

        return new ClusterUsage(
            clock.Elapsed.TotalSeconds,
            ReadSiloCpu() - silos,
            (cluster.Database.ServerProcessorTime - database).TotalSeconds,
            await CountStatementsAsync() - statements
        );
    }

    /// <summary>Returns the number of open connections to the database, apart from the one that counts them.</summary>
    public Task<long> CountConnectionsAsync() =>
        CountAsync(
            "SELECT count(*) - 1 FROM pg_stat_activity WHERE backend_type = 'client backend'"
        );

    private Task<long> CountStatementsAsync() =>
        CountAsync(
            "SELECT coalesce(sum(calls), 0)::bigint FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_%'"
        );

    private async Task<long> CountAsync(string sql) =>
        (long)(await cluster.Database.QueryAsync(sql, cancellationToken))[0];

    private double ReadSiloCpu() =>
        cluster.Silos.Sum(silo =>
            silo.ProcessorTime.TotalSeconds
            - Directory.GetDirectories($"/proc/{silo.ProcessId}/task").Sum(ReadCompilerCpu)
        );

    /// <summary>Returns a thread's CPU seconds if it is the JIT's background thread, whose work ends once a silo is warm.</summary>
    private static double ReadCompilerCpu(string thread)
    {
        const double TicksPerSecond = 100;
        try
        {
            var stat = File.ReadAllText(Path.Combine(thread, "stat"));
            if (!stat.Contains("(.NET Tiered", StringComparison.Ordinal))
                return 0;

            // User and system time are the 12th and 13th field after the name.
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return fields[11..13].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture))
                / TicksPerSecond;
        }
        catch (IOException)
        {
            // Another thread, which has exited.
            return 0;
        }
    }
}
