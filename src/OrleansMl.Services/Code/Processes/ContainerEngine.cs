using System.Diagnostics;
using OrleansMl.Platform;

namespace OrleansMl.Services.Code.Processes;

/// <summary>Asks Podman or Docker why a container ended, which the exit code of <c>run</c> does not say.</summary>
internal static class ContainerEngine
{
    private const string StateFormat = "{{.State.Status}} {{.State.ExitCode}} {{.State.OOMKilled}}";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Inspects the container of a command that has failed. The container must not have been removed yet.</summary>
    public static async Task<(bool HasEngineFailed, bool IsOutOfMemory)> InspectAsync(
        ProcessCommand command,
        int exitCode,
        TimeProvider time
    )
    {
        var state = (await ReadStateAsync(command, time)).Trim().Split(' ');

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

    private static async Task<string> ReadStateAsync(ProcessCommand command, TimeProvider time)
    {
        var start = new ProcessStartInfo(
            command.Arguments[0],
            ["inspect", "--type", "container", "--format", StateFormat, command.Container!]
        )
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
