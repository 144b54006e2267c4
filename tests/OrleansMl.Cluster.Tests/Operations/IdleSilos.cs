using System.Globalization;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>Measures the CPU use of idle silos. One that keeps spinning after a disruption takes CPU from the others.</summary>
internal static class IdleSilos
{
    private const double MostPercent = 2;
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    // The JIT recompiles hot code for a few minutes, whereas a spin loop never settles.
    private const int Windows = 12;

    /// <summary>Measures the running silos until all are idle, and writes the results to a file.</summary>
    /// <exception cref="InvalidOperationException">One stays busy.</exception>
    public static async Task RequireAsync(ClusterScript script, string file)
    {
        Dictionary<string, double> busy = [];
        await using var figures = new StreamWriter(file) { AutoFlush = true };
        for (var window = 0; window < Windows; window++)
        {
            busy = await MeasureAsync(script);
            foreach (var (silo, percent) in busy)
                await figures.WriteLineAsync(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{silo} without calls: {percent:F2} % of a core"
                    ),
                    TestContext.Current.CancellationToken
                );
            if (busy.Count > 0 && busy.Values.All(percent => percent < MostPercent))
                return;
        }
        throw new InvalidOperationException(
            $"Expected less than {MostPercent} % of a core of each silo without calls, got {string.Join(", ", busy.Select(silo => string.Create(CultureInfo.InvariantCulture, $"{silo.Key} {silo.Value:F1} %")))}. See {file}."
        );
    }

    private static async Task<Dictionary<string, double>> MeasureAsync(ClusterScript script)
    {
        var before = Read(script);
        var started = TimeProvider.System.GetTimestamp();
        await Task.Delay(Window, TimeProvider.System, CancellationToken.None);
        var seconds = TimeProvider.System.GetElapsedTime(started).TotalSeconds;
        return Read(script)
            .Where(silo => before.ContainsKey(silo.Key))
            .ToDictionary(
                silo => silo.Key,
                silo => 100 * (silo.Value - before[silo.Key]).TotalSeconds / seconds
            );
    }

    private static Dictionary<string, TimeSpan> Read(ClusterScript script)
    {
        var times = new Dictionary<string, TimeSpan>();
        foreach (var folder in Directory.EnumerateDirectories(script.Folder, "silo-*").Order())
        {
            var silo = Path.GetFileName(folder);
            // One that was drained has no process any more.
            if (
                File.Exists(Path.Combine(folder, "pid"))
                && Processes.TimeOf(script.ProcessId(silo)) is { } time
            )
                times[silo] = time;
        }
        return times;
    }
}
