using OrleansMl.Code.Processes;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Running;

/// <summary>Wraps a worker's command in its environment's launcher. No argument is ever interpreted by a shell.</summary>
internal sealed class LauncherCommands(
    CodeSession session,
    IReadOnlyList<string> privatePaths,
    IReadOnlyList<string> gpus,
    long memoryBytes,
    int maxProcesses
)
{
    // The kernel counts threads, of which numerical libraries start many.
    private const int ThreadsPerProcess = 16;

    // Only parts of /etc, which also holds the silo's configuration and other secrets.
    private static readonly string[] SystemPaths =
    [
        .. "usr bin sbin lib lib32 lib64 sys".Split(' ').Select(name => $"/{name}"),
        .. "alternatives ca-certificates fonts group hosts ld.so.cache localtime mime.types nsswitch.conf os-release passwd pki/ca-trust pki/tls/certs protocols resolv.conf services ssl/certs ssl/openssl.cnf timezone"
            .Split(' ')
            .Select(name => $"/etc/{name}"),
    ];

    private readonly ContainerCommands _containers = new(
        session,
        gpus,
        memoryBytes,
        maxProcesses * ThreadsPerProcess
    );

    private CodeEnvironment Environment => session.Environment;

    private CodeFolders Folders => session.Folders;

    /// <summary>Wraps a worker's command. With a <paramref name="networkHolder"/>, the worker joins its network instead of the machine's.</summary>
    public ProcessCommand Wrap(
        IReadOnlyList<string> command,
        Dictionary<string, string> variables,
        string? networkHolder
    ) =>
        Environment.Launcher switch
        {
            CodeLauncher.None => new ProcessCommand(command, variables, Folders.Code),
            CodeLauncher.Bubblewrap => new ProcessCommand(
                [.. Bubblewrap(networkHolder), "--", .. LimitThreads(), .. command],
                variables,
                Folders.Code
            ),
            _ => _containers.Worker(command, variables, networkHolder),
        };

    /// <summary>Wraps the silo's own program so that it runs in a new network namespace, which it may configure.</summary>
    public ProcessCommand HoldNetwork(IReadOnlyList<string> command, bool needsTunnel) =>
        CodeEnvironments.IsContainer(Environment.Launcher)
            ? _containers.NetworkHolder(command, needsTunnel)
            : new ProcessCommand(
                ["/usr/bin/unshare", "--map-root-user", "--net", .. command],
                Environment.Variables,
                Folders.Network
            );

    // Stops a fork bomb between two of the silo's checks. The kernel counts this limit per sandbox, and does not apply it to root.
    private string[] LimitThreads() =>
        [
            "/bin/sh",
            "-c",
            $"prlimit --pid $$ --nproc={maxProcesses * ThreadsPerProcess} 2>/dev/null; exec \"$@\"",
            "sh",
        ];

    private List<string> Bubblewrap(string? networkHolder)
    {
        // The network is shared, because the code calls the cluster and its other workers.
        List<string> line = [Environment.LauncherPath!, "--unshare-all", "--share-net"];
        if (networkHolder is not null)
        {
            // The silo's user is root in the holder's user namespace, so the sandbox maps it back.
            var (user, group) = ProcessTree.ReadOwnUser();
            line.InsertRange(
                0,
                [
                    "/usr/bin/nsenter",
                    "--target",
                    networkHolder,
                    "--user",
                    "--net",
                    "--preserve-credentials",
                ]
            );
            line.AddRange(["--unshare-user", "--uid", $"{user}", "--gid", $"{group}"]);
        }

        line.AddRange(["--die-with-parent", "--new-session", "--cap-drop", "ALL"]);
        line.AddRange(["--proc", "/proc", "--dev", "/dev"]);
        line.AddRange(["--bind", Folders.SharedMemory, "/dev/shm", "--bind", Folders.Temp, "/tmp"]);
        foreach (
            var device in gpus.Count > 0 ? Directory.GetFileSystemEntries("/dev", "nvidia*") : []
        )
            line.AddRange(["--dev-bind", device, device]);

        var mounts = SystemPaths.Concat(Environment.Mounts).Distinct().ToList();
        mounts = mounts.FindAll(path =>
            !mounts.Exists(other => other != path && IsWithin(path, other))
        );
        foreach (var path in mounts)
            line.AddRange(["--ro-bind-try", path, path]);

        foreach (
            var path in privatePaths.Where(path => mounts.Exists(mount => IsWithin(path, mount)))
        )
        {
            if (Directory.Exists(path))
                line.AddRange(["--tmpfs", path]);
            else if (File.Exists(path))
                line.AddRange(["--ro-bind", "/dev/null", path]);
        }

        if (networkHolder is not null)
            line.AddRange(["--ro-bind", Folders.HostsFile, "/etc/hosts"]);
        foreach (var folder in Folders.Writable)
            line.AddRange(["--bind", folder, folder]);
        line.AddRange(["--ro-bind", Folders.Data, Folders.Data]);
        line.AddRange(["--remount-ro", "/dev", "--remount-ro", "/", "--chdir", Folders.Code]);
        return line;
    }

    private static bool IsWithin(string path, string folder) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);
}
