using System.Diagnostics;
using OrleansMl.Platform;

namespace OrleansMl.Code.Processes;

/// <summary>Queries the client of Podman or Docker.</summary>
internal static class ContainerEngine
{
    private const string StateFormat = "{{.State.Status}} {{.State.ExitCode}} {{.State.OOMKilled}}";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>The variables with which the client finds its daemon, storage, certificates and registry credentials.</summary>
    public static IReadOnlyList<string> Variables { get; } =
    [
        "PATH",
        "HOME",
        "TMPDIR",
        "XDG_RUNTIME_DIR",
        "DOCKER_HOST",
        "DOCKER_CONTEXT",
        "DOCKER_CONFIG",
        "DOCKER_TLS",
        "DOCKER_TLS_VERIFY",
        "DOCKER_CERT_PATH",
        "DOCKER_API_VERSION",
        "DOCKER_CONTENT_TRUST",
        "DOCKER_CONTENT_TRUST_SERVER",
        "DOCKER_DEFAULT_PLATFORM",
        "CONTAINER_HOST",
        "CONTAINERS_CONF",
        "CONTAINERS_STORAGE_CONF",
    ];

    /// <summary>Gives the client's <see cref="Variables"/> the silo's values.</summary>
    public static void UseOwnVariables(Dictionary<string, string> variables)
    {
        foreach (var variable in Variables)
        {
            variables.Remove(variable);
            if (Environment.GetEnvironmentVariable(variable) is { } value)
                variables[variable] = value;
        }
    }

    /// <summary>Returns whether Docker's daemon is rootless; false if it does not respond, which <c>run</c> then reports.</summary>
    public static async Task<bool> IsRootlessAsync(string docker, TimeProvider time)
    {
        Dictionary<string, string> variables = [];
        UseOwnVariables(variables);
        var options = await QueryAsync(
            new ProcessCommand([docker], variables, "/"),
            ["info", "--format", "{{json .SecurityOptions}}"],
            time
        );
        return options.Contains("\"name=rootless\"", StringComparison.Ordinal);
    }

    /// <summary>Finds out why the container of a command has failed, which the exit code of <c>run</c> does not say. The container must not have been removed yet.</summary>
    public static async Task<(bool HasEngineFailed, bool IsOutOfMemory)> InspectAsync(
        ProcessCommand command,
        int exitCode,
        TimeProvider time
    )
    {
        string[] inspect =
        [
            "inspect",
            "--type",
            "container",
            "--format",
            StateFormat,
            command.Container!,
        ];
        var state = (await QueryAsync(command, inspect, time)).Trim().Split(' ');

        // The engines report their own errors as 125 to 127, but a script can exit with these codes too.
        var isOwnExit = state is ["exited" or "stopped", var code, _] && code == $"{exitCode}";

        // Podman 4.3 never sets OOMKilled; its monitor writes a file to the client's working directory instead.
        var isOutOfMemory =
            state is [_, _, "true"] || File.Exists(Path.Combine(command.Directory, "oom"));
        return (exitCode is >= 125 and <= 127 && !isOwnExit, isOutOfMemory);
    }

    /// <summary>Returns whether a line of output can explain a failure. Docker ends its errors with a pointer to its help.</summary>
    public static bool IsMessage(string line) =>
        !string.IsNullOrWhiteSpace(line)
        && !line.Contains("'docker run --help'", StringComparison.Ordinal);

    private static async Task<string> QueryAsync(
        ProcessCommand command,
        string[] arguments,
        TimeProvider time
    )
    {
        var start = new ProcessStartInfo(command.Arguments[0], arguments)
        {
            WorkingDirectory = command.Directory,
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        command.SetVariables(start);

        try
        {
            return (
                await ChildProcess.RunAsync(start, Timeout, time, CancellationToken.None)
            ).Output;
        }
        catch (Exception error)
            when (error is TimeoutException or System.ComponentModel.Win32Exception)
        {
            return "";
        }
    }
}
