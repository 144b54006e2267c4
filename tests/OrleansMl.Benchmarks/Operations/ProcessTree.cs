using System.Globalization;

namespace OrleansMl.Benchmarks.Operations;

/// <summary>Reads the CPU time and memory of a process and its children from Linux's <c>/proc</c>.</summary>
internal static class ProcessTree
{
    private const double TicksPerSecond = 100;

    /// <summary>Returns the CPU time of a process, of its running children and of those that have exited.</summary>
    public static TimeSpan ProcessorTime(string processId)
    {
        var ticks = 0L;
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            var id = Path.GetFileName(folder);
            if (!char.IsAsciiDigit(id[0]) || ReadFields(folder) is not { } fields)
                continue;

            // After the name: the state, the parent, nine other fields, then user and system time, its own and its exited children's.
            if (id == processId || fields[1] == processId)
                ticks += fields[11..15].Sum(time => long.Parse(time, CultureInfo.InvariantCulture));
        }
        return TimeSpan.FromSeconds(ticks / TicksPerSecond);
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
