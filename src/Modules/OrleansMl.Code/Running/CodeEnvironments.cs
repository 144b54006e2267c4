using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansMl.Code.Processes;
using OrleansMl.Contracts;
using OrleansMl.Core.Code;
using OrleansMl.Platform;

namespace OrleansMl.Code.Running;

/// <summary>The environments that this silo offers.</summary>
public sealed class CodeEnvironments(CodeOptions options)
{
    private const string SystemPath = "/usr/local/bin:/usr/bin:/bin";

    // Only the interpreter knows its real location: the configured path may be a link, a virtual environment or a version manager's shim.
    private const string PythonProbe =
        "import site, sys; print(sys.executable, sys.version.split()[0], sys.prefix, site.getuserbase(), sys.base_prefix, *sys.path, sep='\\n')";

    private readonly ConcurrentDictionary<string, CodeEnvironment> _located = new();

    /// <summary>The environments' names.</summary>
    public IEnumerable<string> Names =>
        IsContainer(options.Launcher)
            ? options.Environments.Keys
            : options.Environments.Keys.Union([CodeDocument.DefaultEnvironment]);

    /// <summary>Lists the configuration errors, each with its key. A missing launcher is an error, so code never runs with less isolation than configured.</summary>
    public IEnumerable<string> Validate()
    {
        if (!Names.Any())
            yield return $"Code:Environments: expected at least one environment with an Image for the launcher {options.Launcher}, got none.";

        foreach (var name in Names)
        {
            var key = $"Code:Environments:{name}";
            var environment = OptionsOf(name);
            var launcher = options.LauncherOf(environment);
            if (!ResourceName.IsValid(name))
                yield return $"{key}: expected a name of lower-case letters, digits, '.', '_' and '-', got '{name}'.";
            if (ProgramOf(launcher) is { } program && FindProgram(program) is null)
                yield return $"Code:Launcher: {launcher} needs the program '{program}', which is not on the PATH. Install it, or choose another launcher. With None, whoever may run code can take over the cluster.";
            if (IsContainer(launcher) == string.IsNullOrEmpty(environment.Image))
                yield return $"{key}:Image: expected {(IsContainer(launcher) ? "an image" : "no image")} with the launcher {launcher}, got '{environment.Image}'.";
            if (IsNetworkRestricted(name) && launcher is CodeLauncher.None)
                yield return $"{key}:Network: Restricted needs the launcher Bubblewrap, Podman or Docker, got None.";
            foreach (
                var mount in environment.Mounts.Where(path =>
                    !Path.IsPathRooted(path) || !Path.Exists(path)
                )
            )
                yield return $"{key}:Mounts: expected absolute paths that exist, got '{mount}'.";
            if (IsContainer(launcher))
                continue;

            if (environment.Python is { } python && FindPython(python) is null)
                yield return $"{key}:Python: expected an interpreter, or the folder of a virtual or conda environment, but '{python}' was not found.";
            if (environment.Dotnet is { } dotnet && FindProgram(dotnet) is null)
                yield return $"{key}:Dotnet: expected the dotnet program, but '{dotnet}' was not found.";
        }
    }

    /// <summary>Returns whether code in an environment reaches only the gateway and its own workers.</summary>
    public bool IsNetworkRestricted(string name) =>
        options.NetworkOf(OptionsOf(name)) is not CodeNetwork.Host;

    /// <summary>Locates an environment's programs on its first use.</summary>
    internal async Task<CodeEnvironment> GetAsync(string name, CancellationToken cancellationToken)
    {
        if (!Names.Contains(name))
            throw new UnavailableException($"This silo has no environment '{name}'.");
        if (!_located.TryGetValue(name, out var known))
        {
            known = await LocateAsync(name, cancellationToken);
            _located[name] = known;
        }

        // The daemon may have been down, or replaced, since the last attempt.
        return known.Launcher is CodeLauncher.Docker
            ? known with
            {
                HasRootlessDaemon = await ContainerEngine.IsRootlessAsync(
                    known.LauncherPath!,
                    TimeProvider.System
                ),
            }
            : known;
    }

    internal static bool IsContainer(CodeLauncher? launcher) =>
        launcher is CodeLauncher.Podman or CodeLauncher.Docker;

    private async Task<CodeEnvironment> LocateAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var configured = OptionsOf(name);
        var launcher = options.LauncherOf(configured);
        var environment = new CodeEnvironment
        {
            Name = name,
            Launcher = launcher,
            LauncherPath = ProgramOf(launcher) is { } program
                ? FindProgram(program) ?? program
                : null,
            Image = configured.Image,
            Python = configured.Python ?? "python3",
            Dotnet = configured.Dotnet ?? "dotnet",
            Mounts = configured.Mounts,
            Variables = configured.Variables,
        };
        if (IsContainer(launcher))
            return environment;

        List<string> mounts = [.. configured.Mounts];
        Dictionary<string, string> variables = new() { ["PATH"] = SystemPath };
        environment = environment with
        {
            Python = null,
            Dotnet = null,
            Mounts = mounts,
            Variables = variables,
        };

        if (FindProgram(configured.Dotnet ?? "dotnet") is { } link)
        {
            var dotnet = File.ResolveLinkTarget(link, returnFinalTarget: true)?.FullName ?? link;
            environment = environment with { Dotnet = dotnet };
            variables["DOTNET_ROOT"] = Path.GetDirectoryName(dotnet)!;
            mounts.Add(variables["DOTNET_ROOT"]);
        }

        if (
            FindPython(configured.Python ?? "python3") is { } interpreter
            && await ProbeAsync(interpreter, cancellationToken)
                is [var python, var version, var prefix, var userBase, .. var folders]
        )
        {
            environment = environment with { Python = python, PythonVersion = version };
            variables["PATH"] = $"{Path.GetDirectoryName(python)}:{SystemPath}";
            variables["PYTHONUSERBASE"] = userBase;
            if (Directory.Exists(Path.Combine(prefix, "conda-meta")))
                variables["CONDA_PREFIX"] = prefix;
            mounts.AddRange(
                folders.Prepend(prefix).Where(path => path.Length > 1 && Path.Exists(path))
            );
        }

        foreach (var (variable, value) in configured.Variables)
            variables[variable] = value;
        return environment;
    }

    private static async Task<string[]> ProbeAsync(
        string python,
        CancellationToken cancellationToken
    )
    {
        // -E ignores the silo's PYTHONPATH, which the code does not get either.
        var (exitCode, output, _) = await ChildProcess.RunAsync(
            new ProcessStartInfo(python, ["-E", "-c", PythonProbe]) { WorkingDirectory = "/" },
            Timeout.InfiniteTimeSpan,
            TimeProvider.System,
            cancellationToken
        );
        return exitCode == 0 ? output.Split('\n') : [];
    }

    private CodeEnvironmentOptions OptionsOf(string name) =>
        options.Environments.TryGetValue(name, out var configured) ? configured : new();

    private static string? ProgramOf(CodeLauncher launcher) =>
        launcher switch
        {
            CodeLauncher.Bubblewrap => "bwrap",
            CodeLauncher.Podman => "podman",
            CodeLauncher.Docker => "docker",
            _ => null,
        };

    private static string? FindPython(string path) =>
        FindProgram(Directory.Exists(path) ? Path.Combine(path, "bin", "python") : path);

    private static string? FindProgram(string program)
    {
        if (program.Contains('/', StringComparison.Ordinal))
            return File.Exists(program) ? Path.GetFullPath(program) : null;

        return $"{Environment.GetEnvironmentVariable("PATH")}:{SystemPath}"
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.GetFullPath(Path.Combine(folder, program)))
            .FirstOrDefault(File.Exists);
    }
}
