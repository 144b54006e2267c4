using System.Globalization;
using System.Runtime.InteropServices;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>Reads the CPU time and memory of a process and its children from Linux's <c>/proc</c>.</summary>
internal static partial class ProcessTree
{
    private const double TicksPerSecond = 100;

    /// <summary>Returns the CPU time of a process, of its running children and of those that have exited.</summary>
    public static TimeSpan ProcessorTime(string processId) =>
        ReadClock(processId) + ProcessorTimeOfChildren(processId);

    /// <summary>Returns the CPU time of a process's running children and of those that have exited.</summary>
    public static TimeSpan ProcessorTimeOfChildren(string processId)
    {
        var time = TimeSpan.Zero;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            var id = Path.GetFileName(folder);
            if (!char.IsAsciiDigit(id[0]) || ReadFields(folder) is not { } fields)
                continue;

            // After the name: the state, the parent, nine other fields, then user and system time, its own and its exited children's.
            if (fields[1] == processId)
                time += ReadClock(id);
            if (id == processId || fields[1] == processId)
                time += TimeSpan.FromSeconds(
                    fields[13..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture))
                        / TicksPerSecond
                );
        }
        return time;
    }

    /// <summary>Returns the CPU time of one of this process's threads; null if it has exited.</summary>
    public static TimeSpan? ProcessorTimeOfThread(int threadId)
    {
        // The clock's ID as pthread_getcpuclockid computes it, which needs a handle that .NET does not offer.
        const int ThreadSchedulerClock = 6;
        return ReadClock((~threadId << 3) | ThreadSchedulerClock);
    }

    /// <summary>Returns the resident memory of the running children of some processes.</summary>
    public static long ResidentBytesOfChildren(params string[] parents)
    {
        const int ResidentPages = 21;
        return Directory
            .EnumerateDirectories("/proc")
            .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
            .Select(ReadFields)
            .Where(fields => fields is not null && parents.Contains(fields[1]))
            .Sum(fields =>
                long.Parse(fields![ResidentPages], CultureInfo.InvariantCulture)
                * Environment.SystemPageSize
            );
    }

    /// <summary>Reads a process's CPU clock, which counts nanoseconds, unlike the ticks in <c>/proc</c>. Zero if the process has exited.</summary>
    private static TimeSpan ReadClock(string processId) =>
        GetClockId(int.Parse(processId, CultureInfo.InvariantCulture), out var clock) == 0
            ? ReadClock(clock) ?? TimeSpan.Zero
            : TimeSpan.Zero;

    private static unsafe TimeSpan? ReadClock(int clock)
    {
        var time = stackalloc long[2];
        return GetTime(clock, time) == 0
            ? TimeSpan.FromSeconds(time[0])
                + TimeSpan.FromTicks(time[1] / TimeSpan.NanosecondsPerTick)
            : null;
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetClockId(int processId, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static unsafe partial int GetTime(int clock, long* time);

    /// <summary>Returns the fields that follow the process's name, or null if the process has exited.</summary>
    private static string[]? ReadFields(string folder)
    {
        try
        {
            var stat = File.ReadAllText(Path.Combine(folder, "stat"));
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return null;
        }
    }
}
