using OrleansMl.Core.Code;
using OrleansMl.Services.Code.Processes;

namespace OrleansMl.Services.Code;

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

    // What a container engine's client needs to find its daemon, storage and registry credentials.
    private static readonly string[] EngineVariables =
    [
        "PATH",
        "HOME",
        "TMPDIR",
        "XDG_RUNTIME_DIR",
        "DOCKER_HOST",
        "DOCKER_CONFIG",
        "CONTAINER_HOST",
    ];

    private CodeEnvironment Environment => session.Environment;

    private CodeFolders Folders => session.Folders;

    public ProcessCommand Wrap(
        IReadOnlyList<string> command,
        Dictionary<string, string> variables
    ) =>
        Environment.Launcher switch
        {
            CodeLauncher.None => new ProcessCommand(command, variables, Folders.Code),
            CodeLauncher.Bubblewrap => new ProcessCommand(
                [.. Bubblewrap(), "--", .. LimitThreads(), .. command],
                variables,
                Folders.Code
            ),
            _ => InContainer(command, variables),
        };

    // Stops a fork bomb between two of the silo's checks. The kernel counts this limit per sandbox, and does not apply it to root.
    private string[] LimitThreads() =>
        [
            "/bin/sh",
            "-c",
            $"prlimit --pid $$ --nproc={maxProcesses * ThreadsPerProcess} 2>/dev/null; exec \"$@\"",
            "sh",
        ];

    private List<string> Bubblewrap()
    {
        // The network is shared, because the code calls the cluster and its other workers.
        List<string> line = [Environment.LauncherPath!, "--unshare-all", "--share-net"];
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

        foreach (var folder in Folders.Writable)
            line.AddRange(["--bind", folder, folder]);
        line.AddRange(["--ro-bind", Folders.Data, Folders.Data]);
        line.AddRange(["--remount-ro", "/dev", "--remount-ro", "/", "--chdir", Folders.Code]);
        return line;
    }

    private ProcessCommand InContainer(
        IReadOnlyList<string> command,
        Dictionary<string, string> variables
    )
    {
        var name = $"oml-{Guid.NewGuid():N}";
        List<string> line = [Environment.LauncherPath!, "run", "--rm", "--init", "--name", name];
        line.AddRange([
            "--network",
            "host",
            "--cap-drop",
            "ALL",
            "--security-opt",
            "no-new-privileges",
        ]);
        line.AddRange(["--memory", $"{memoryBytes}", "--shm-size", $"{memoryBytes}"]);
        line.AddRange(["--pids-limit", $"{maxProcesses * ThreadsPerProcess}"]);

        // The code runs as the silo's user, so that the silo can read and delete its files.
        var isPodman = Environment.Launcher is CodeLauncher.Podman;
        line.AddRange(isPodman ? ["--userns", "keep-id"] : ["--user", ProcessTree.ReadOwnUser()]);

        if (gpus.Count > 0)
        {
            line.AddRange(
                isPodman
                    ? gpus.SelectMany(gpu => new[] { "--device", $"nvidia.com/gpu={gpu}" })
                    : ["--gpus", $"\"device={string.Join(',', gpus)}\""]
            );
            variables["CUDA_VISIBLE_DEVICES"] = string.Join(',', Enumerable.Range(0, gpus.Count));
        }

        foreach (var folder in Folders.Writable)
            line.AddRange(["--volume", $"{folder}:{folder}"]);
        foreach (var path in Environment.Mounts.Append(Folders.Data))
            line.AddRange(["--volume", $"{path}:{path}:ro"]);

        // Most values are passed by name, which keeps the token out of the process list.
        foreach (var (variable, value) in variables)
            line.AddRange([
                "--env",
                EngineVariables.Contains(variable) ? $"{variable}={value}" : variable,
            ]);
        line.AddRange(["--env", ProcessTree.TagVariable, "--workdir", Folders.Code]);
        line.AddRange(["--entrypoint", command[0], Environment.Image!, .. command.Skip(1)]);

        foreach (var variable in EngineVariables)
        {
            variables.Remove(variable);
            if (System.Environment.GetEnvironmentVariable(variable) is { } value)
                variables[variable] = value;
        }
        return new ProcessCommand(line, variables, Folders.Code) { Container = name };
    }

    private static bool IsWithin(string path, string folder) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);
}
