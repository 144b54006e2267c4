using System.Globalization;

namespace OrleansMl.Code.Processes;

/// <summary>
/// Finds a worker's processes in <c>/proc</c>: those in its session, their descendants, and those that inherited its tag, such as
/// daemons. Of a container, it finds the processes inside; until one is visible, the engine's client stands in for them. Thread-safe.
/// </summary>
/// <param name="supervisor">The ID of the worker's supervising shell, which leads the session.</param>
/// <param name="tag">The value of <see cref="TagVariable"/>.</param>
/// <param name="isContainer">Whether the supervised command is the client of a container engine.</param>
internal sealed class ProcessTree(int supervisor, string tag, bool isContainer)
{
    public const string TagVariable = "OML_PROCESS_TAG";

    private readonly Lock _lock = new();
    private readonly long _startedAt = ReadStatus(supervisor)?.StartedAt ?? 0;

    // Processes that are older than the supervisor cannot belong to it, so they are read only once.
    private readonly HashSet<int> _older = [];
    private HashSet<(int Id, long StartedAt)> _known = [];
    private bool _hasSeenContainer;

    /// <summary>Returns the IDs of this process's user and group.</summary>
    public static (long User, long Group) ReadOwnUser()
    {
        var status = Read("/proc/self/status");
        return (FindNumber(status, "Uid:")!.Value, FindNumber(status, "Gid:")!.Value);
    }

    /// <summary>Lists the worker's living processes, without the supervising shells.</summary>
    public List<Status> Scan()
    {
        lock (_lock)
        {
            var candidates = ListNewerProcesses();
            HashSet<int> members = [];
            foreach (var process in candidates.OrderBy(p => p.StartedAt).ThenBy(p => p.Id))
            {
                if (
                    (!isContainer && process.Session == supervisor)
                    || members.Contains(process.Parent)
                    || _known.Contains((process.Id, process.StartedAt))
                    || Read($"/proc/{process.Id}/environ")
                        .Contains($"{TagVariable}={tag}", StringComparison.Ordinal)
                )
                    members.Add(process.Id);
            }

            var found = candidates.FindAll(process =>
                members.Contains(process.Id) && !IsSupervisor(process)
            );
            _known = [.. found.Select(process => (process.Id, process.StartedAt))];
            _hasSeenContainer |= found.Count > 0;
            return isContainer && !_hasSeenContainer
                ? candidates.FindAll(process =>
                    process.Session == supervisor && !IsSupervisor(process)
                )
                : found;
        }
    }

    /// <summary>
    /// Lists the processes to signal so that each of the code's gets the signal once. A container's init process and the engine's client
    /// forward signals, and the end of bubblewrap would kill its sandbox at once.
    /// </summary>
    public List<Status> FindSignalTargets()
    {
        lock (_lock)
        {
            var processes = Scan();
            if (!isContainer)
                return processes.FindAll(process => process.Name != "bwrap");

            return _hasSeenContainer
                ? processes.FindAll(process => !IsInit(process))
                : processes.FindAll(process => process.Parent == supervisor);
        }
    }

    /// <summary>
    /// Returns the memory that processes have allocated. Pages that forked processes share count once, and pages of files, which the
    /// kernel can evict, do not count. This is slower than adding <see cref="Status.ResidentBytes"/>, which is an upper bound.
    /// </summary>
    public static long MeasureMemory(IEnumerable<Status> processes) =>
        processes.Sum(process =>
        {
            var usage = Read($"/proc/{process.Id}/smaps_rollup");
            var kibibytes = FindNumber(usage, "Pss_Anon:") + FindNumber(usage, "Pss_Shmem:");
            return kibibytes * 1024 ?? process.ResidentBytes;
        });

    /// <summary>Lists the files below a folder that the worker has open for writing.</summary>
    public List<string> FindOpenForWriting(string folder)
    {
        List<string> files = [];
        foreach (var process in Scan())
        {
            try
            {
                files.AddRange(
                    new DirectoryInfo($"/proc/{process.Id}/fd")
                        .EnumerateFileSystemInfos()
                        .Select(descriptor => (descriptor.Name, Target: descriptor.LinkTarget))
                        .Where(open =>
                            open.Target?.StartsWith($"{folder}/", StringComparison.Ordinal) is true
                        )
                        .Where(open => IsWritable(process.Id, open.Name))
                        .Select(open => open.Target!)
                );
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The process has ended.
            }
        }
        return files;
    }

    // The flags are octal, and their two lowest bits are 0 for a file that is only read.
    private static bool IsWritable(int process, string descriptor) =>
        FindNumber(Read($"/proc/{process}/fdinfo/{descriptor}"), "flags:") % 10 % 4 > 0;

    // The line lists the process's ID in each PID namespace, the innermost last.
    private static bool IsInit(Status process) =>
        Read($"/proc/{process.Id}/status")
            .Split('\n')
            .Any(line =>
                line.StartsWith("NSpid:", StringComparison.Ordinal)
                && line.EndsWith("\t1", StringComparison.Ordinal)
            );

    private bool IsSupervisor(Status process) =>
        process.Id == supervisor
        || (
            process.Name == "sh"
            && Read($"/proc/{process.Id}/cmdline").Contains(tag, StringComparison.Ordinal)
        );

    private List<Status> ListNewerProcesses()
    {
        var ids = Directory
            .EnumerateDirectories("/proc")
            .Select(path =>
                int.TryParse(
                    Path.GetFileName(path.AsSpan()),
                    CultureInfo.InvariantCulture,
                    out var id
                )
                    ? id
                    : 0
            )
            .Where(id => id > 0)
            .ToHashSet();
        _older.IntersectWith(ids);
        ids.ExceptWith(_older);

        var processes = ids.Select(ReadStatus).OfType<Status>().ToList();
        _older.UnionWith(processes.Where(p => p.StartedAt < _startedAt).Select(p => p.Id));
        return processes.FindAll(process => process.StartedAt >= _startedAt);
    }

    private static Status? ReadStatus(int id)
    {
        var line = Read($"/proc/{id}/stat");
        var nameEnd = line.LastIndexOf(')');
        if (nameEnd < 0)
            return null;

        // proc_pid_stat(5) numbers the fields from 1, and the one after the name is the third.
        var fields = line[(nameEnd + 2)..].Split(' ');
        long Field(int number) => long.Parse(fields[number - 3], CultureInfo.InvariantCulture);
        if (fields[0] is "Z" or "X")
            return null;

        var name = line[(line.IndexOf('(', StringComparison.Ordinal) + 1)..nameEnd];
        return new Status(
            id,
            name,
            (int)Field(4),
            (int)Field(6),
            Field(22),
            Field(24) * Environment.SystemPageSize
        );
    }

    private static long? FindNumber(string text, string label) =>
        text.Split('\n')
            .FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))
            ?.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            is [_, var number, ..]
            ? long.Parse(number, CultureInfo.InvariantCulture)
            : null;

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to another user.
            return "";
        }
    }

    internal sealed record Status(
        int Id,
        string Name,
        int Parent,
        int Session,
        long StartedAt,
        long ResidentBytes
    );
}
