using System.Globalization;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Operations;

/// <summary>What the control groups of this process leave it of the machine's memory. .NET tells only the part of it that it would use itself.</summary>
internal static class ContainerMemory
{
    private const string Groups = "sys/fs/cgroup";

    /// <summary>The smallest limit of the process's group and those around it, in bytes; null where the machine's memory is all that limits it.</summary>
    /// <param name="root">Where <c>proc</c> and <c>sys</c> are.</param>
    public static long? ReadLimit(string root = "/")
    {
        var file = Path.Combine(root, "proc/self/cgroup");
        if (!HostPlatform.HasLinuxFacilities || !File.Exists(file))
            return null;
        var machine = MachineBytes(Path.Combine(root, "proc/meminfo"));
        var smallest = machine;
        foreach (var line in File.ReadLines(file))
        {
            // number:controllers:path; version 2 has one line, without controllers.
            var parts = line.Split(':', 3);
            var isSecond = parts[1].Length == 0;
            if (!isSecond && !parts[1].Split(',').Contains("memory"))
                continue;
            var top = Path.Combine(root, isSecond ? Groups : $"{Groups}/memory");
            var name = isSecond ? "memory.max" : "memory.limit_in_bytes";
            // A container may be shown the machine's path, of which only the top is there.
            for (
                var group = Path.Combine(top, parts[2].Trim('/')).TrimEnd('/');
                group.Length >= top.Length;
                group = Path.GetDirectoryName(group)!
            )
                smallest = Math.Min(smallest, LimitOf(Path.Combine(group, name)));
        }
        return smallest < machine ? smallest : null;
    }

    private static long LimitOf(string file) =>
        File.Exists(file)
        && long.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var limit)
            ? limit
            : long.MaxValue;

    // The first line is "MemTotal:  24683728 kB".
    private static long MachineBytes(string file) =>
        long.Parse(
            File.ReadLines(file)
                .First()
                .Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)[
                1
            ],
            CultureInfo.InvariantCulture
        ) * 1024;
}
