using OrleansMl.Code.Processes;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Running;

/// <summary>Builds the command lines of Podman and Docker.</summary>
internal sealed class ContainerCommands(
    CodeSession session,
    IReadOnlyList<string> gpus,
    long memoryBytes,
    int maxThreads
)
{
    // The scheduler's weight of a process with nice 10, where 1,024 is normal.
    private const int CpuShares = 110;

    private CodeEnvironment Environment => session.Environment;

    private CodeFolders Folders => session.Folders;

    private bool IsPodman => Environment.Launcher is CodeLauncher.Podman;

    private bool IsRootlessPodman => IsPodman && !System.Environment.IsPrivilegedProcess;

    /// <summary>Runs a worker in the network of the container <paramref name="networkHolder"/>, or else in the machine's.</summary>
    public ProcessCommand Worker(
        IReadOnlyList<string> command,
        Dictionary<string, string> variables,
        string? networkHolder
    )
    {
        // NCCL uses shared memory only between workers with the same host name.
        List<string> options = ["--uts", "host", "--workdir", Folders.Code];
        options.AddRange([
            "--network",
            networkHolder is null ? "host" : $"container:{networkHolder}",
        ]);
        options.AddRange(["--pids-limit", $"{maxThreads}"]);

        // The second limit includes the swap space, which is otherwise as large as the memory.
        options.AddRange(["--memory", $"{memoryBytes}", "--memory-swap", $"{memoryBytes}"]);

        // A daemon's containers do not inherit the client's priority. Rootless Podman's do, and it may lack the CPU controller.
        options.AddRange(["--oom-score-adj", "1000"]);
        if (!IsRootlessPodman)
            options.AddRange(["--cpu-shares", $"{CpuShares}"]);

        // The code runs as the silo's user, so that the silo can read and delete its files. Rootless Docker maps that user to root.
        var (user, group) = ProcessTree.ReadOwnUser();
        options.AddRange(["--user", Environment.HasRootlessDaemon ? "0:0" : $"{user}:{group}"]);

        // /sys can be mounted only in the user namespace that owns the network.
        if (IsRootlessPodman)
            options.AddRange([
                "--userns",
                networkHolder is null ? "keep-id" : $"container:{networkHolder}",
            ]);

        if (gpus.Count > 0)
        {
            options.AddRange(
                IsPodman
                    ? gpus.SelectMany(gpu => new[] { "--device", $"nvidia.com/gpu={gpu}" })
                    : ["--gpus", $"\"device={string.Join(',', gpus)}\""]
            );
            variables["CUDA_VISIBLE_DEVICES"] = string.Join(',', Enumerable.Range(0, gpus.Count));
        }

        options.AddRange(
            ListVolumes(networkHolder is not null)
                .SelectMany(volume => new[] { "--volume", volume })
        );
        CreateMountPoints();
        return Run(options, command, variables);
    }

    /// <summary>Runs the silo's own program in a container without a network, with the privileges to configure one.</summary>
    public ProcessCommand NetworkHolder(IReadOnlyList<string> command, bool needsTunnel)
    {
        List<string> options = ["--network", "none", "--user", "0:0"];
        foreach (var capability in "NET_ADMIN NET_BIND_SERVICE DAC_OVERRIDE".Split(' '))
            options.AddRange(["--cap-add", capability]);
        if (IsRootlessPodman)
            options.AddRange(["--userns", "keep-id"]);
        if (needsTunnel)
            options.AddRange(["--device", "/dev/net/tun"]);

        // SELinux does not let a confined container connect to the silo's sockets.
        options.AddRange(["--security-opt", "label=disable"]);
        options.AddRange(["--volume", $"{Folders.Network}:{Folders.Network}"]);
        foreach (var path in Environment.Mounts)
            options.AddRange(["--volume", $"{path}:{path}:ro"]);
        return Run(options, command, new Dictionary<string, string>(Environment.Variables));
    }

    // The option z relabels a path for SELinux. The operator's mounts keep their labels, on which other services may depend.
    private List<string> ListVolumes(bool isNetworkRestricted) =>
        [
            $"{Folders.Temp}:/tmp:z",
            $"{Folders.Temp}:/var/tmp:z",
            $"{Folders.SharedMemory}:/dev/shm:z",
            .. Folders.Writable.Select(folder => $"{folder}:{folder}:z"),
            $"{Folders.Data}:{Folders.Data}:ro,z",
            .. Environment.Mounts.Select(path => $"{path}:{path}:ro"),
            .. isNetworkRestricted
                ? [$"{Folders.HostsFile}:/etc/hosts:ro,z"]
                : Array.Empty<string>(),
        ];

    // Otherwise the engine creates the mount points below /tmp as root, and the silo cannot delete them.
    private void CreateMountPoints()
    {
        foreach (var path in Folders.Writable.Append(Folders.Data).Concat(Environment.Mounts))
        {
            if (path.Split("/tmp/", 2) is not ["" or "/var", var inside])
                continue;

            var mountPoint = Path.Join(Folders.Temp, inside);
            Directory.CreateDirectory(
                File.Exists(path) ? Path.GetDirectoryName(mountPoint)! : mountPoint
            );
        }
    }

    private ProcessCommand Run(
        List<string> options,
        IReadOnlyList<string> command,
        Dictionary<string, string> variables
    )
    {
        var tag = ProcessCommand.NewTag();
        var name = $"oml-{tag}";

        // The watchdog removes the container, so that it can be inspected after a failure.
        List<string> line = [Environment.LauncherPath!, "run", "--init", "--name", name];
        line.AddRange(["--stop-timeout", "0", "--cap-drop", "ALL"]);
        line.AddRange(["--security-opt", "no-new-privileges"]);

        // Files in the container's own layer, and the engine's copy of the output, would escape the disk limit.
        line.AddRange(["--read-only", "--log-driver", "none"]);
        if (IsPodman)
            line.AddRange(["--read-only-tmpfs=false", "--image-volume", "ignore"]);
        line.AddRange(options);

        // Most values are passed by name, which keeps the token out of the process list.
        foreach (var (variable, value) in variables)
            line.AddRange([
                "--env",
                ContainerEngine.Variables.Contains(variable) ? $"{variable}={value}" : variable,
            ]);
        line.AddRange(["--env", $"{ProcessTree.TagVariable}={tag}"]);
        line.AddRange(["--entrypoint", command[0], Environment.Image!, .. command.Skip(1)]);

        ContainerEngine.UseOwnVariables(variables);

        // Podman creates a file in its working directory, so the code must not be able to place a link there.
        var directory = Directory.CreateDirectory(Path.Combine(Folders.Root, name)).FullName;
        return new ProcessCommand(line, variables, directory) { Tag = tag, Container = name };
    }
}
