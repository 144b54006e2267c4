using System.Globalization;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Operations;

/// <summary>Reads this process's cgroup memory limit. .NET reports only the portion that it would use itself.</summary>
internal static class ContainerMemory
{
    private const string Groups = "sys/fs/cgroup";

    /// <summary>Returns the lowest limit of the process's cgroup and its ancestors, in bytes, or null if only physical memory limits it.</summary>
    /// <param name="root">The directory that contains <c>proc</c> and <c>sys</c>.</param>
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
            // A container may see the host's cgroup path, of which only the root exists.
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
