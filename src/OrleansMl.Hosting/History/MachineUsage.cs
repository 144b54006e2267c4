using System.Globalization;
using OrleansMl.Hosting.Operations;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.History;

/// <summary>Reads the CPU and memory use of the silo's container or machine, which includes its workers.</summary>
/// <param name="root">The folder that contains <c>proc</c> and <c>sys</c>.</param>
internal sealed class MachineUsage(TimeProvider time, string root = "/")
{
    private const string Group = "sys/fs/cgroup";

    /// <summary>Returns the busy and the available CPU time so far, in the same unit. Only differences are meaningful.</summary>
    public (double Busy, double Available) ReadCpu()
    {
        var seconds = (double)time.GetTimestamp() / time.TimestampFrequency;

        // The machine's own control group has no limits, so this file exists only in a container.
        if (
            Exists($"{Group}/cpu.max")
            && Find($"{Group}/cpu.stat", "usage_usec") is { } microseconds
        )
            return (microseconds / 1e6, seconds * ReadCpuLimit());
        if (!Exists("proc/stat"))
            return (
                Environment.CpuUsage.TotalTime.TotalSeconds,
                seconds * Environment.ProcessorCount
            );

        // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
        double[] ticks = [.. Lines("proc/stat").First().Skip(1).Take(8).Select(Parse)];
        return (ticks.Sum() - ticks[3] - ticks[4], ticks.Sum());
    }

    /// <summary>Returns the used and the total memory in bytes. Caches that the kernel can drop count as free.</summary>
    public (double Used, double Total) ReadMemory()
    {
        if (Exists($"{Group}/memory.current") && ContainerMemory.ReadLimit(root) is { } limit)
        {
            var cache = Find($"{Group}/memory.stat", "inactive_file") ?? 0;
            return (Parse(Lines($"{Group}/memory.current").First()[0]) - cache, limit);
        }

        if (
            Find("proc/meminfo", "MemTotal:") is { } total
            && Find("proc/meminfo", "MemAvailable:") is { } free
        )
            return ((total - free) * 1024, total * 1024);

        var info = GC.GetGCMemoryInfo();
        return (
            Math.Max(info.MemoryLoadBytes, Environment.WorkingSet),
            info.TotalAvailableMemoryBytes
        );
    }

    private double ReadCpuLimit() =>
        Lines($"{Group}/cpu.max").First() is [not "max" and var quota, var period]
            ? Math.Min(Parse(quota) / Parse(period), Environment.ProcessorCount)
            : Environment.ProcessorCount;

    private bool Exists(string file) =>
        HostPlatform.HasLinuxFacilities && File.Exists(Path.Combine(root, file));

    private double? Find(string file, string key) =>
        Exists(file)
        && Lines(file).FirstOrDefault(words => words.FirstOrDefault() == key) is [_, var value, ..]
            ? Parse(value)
            : null;

    private IEnumerable<string[]> Lines(string file) =>
        File.ReadLines(Path.Combine(root, file))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static double Parse(string number) =>
        double.Parse(number, CultureInfo.InvariantCulture);
}
