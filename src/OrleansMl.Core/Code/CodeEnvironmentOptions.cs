namespace OrleansMl.Core.Code;

/// <summary>An environment in which scripts and notebooks can run.</summary>
public sealed class CodeEnvironmentOptions
{
    /// <summary>
    /// The Python interpreter, or the folder of a virtual or conda environment. If <c>Image</c> is set, give the command that starts Python inside the container. Default: <c>python3</c> on the <c>PATH</c>.
    /// </summary>
    public string? Python { get; set; }

    /// <summary>The <c>dotnet</c> program of a .NET SDK, for C# programs. Default: <c>dotnet</c> on the <c>PATH</c>.</summary>
    public string? Dotnet { get; set; }

    /// <summary>The container image; required with Podman and Docker. Default: none.</summary>
    public string? Image { get; set; }

    /// <summary>How code in this environment is isolated. Default: <c>Code:Launcher</c>.</summary>
    public CodeLauncher? Launcher { get; set; }

    /// <summary>
    /// What the code can connect to: <c>Host</c> (everything that the machine can reach) or <c>Restricted</c> (only the gateway and the task's own
    /// workers). <c>Restricted</c> needs a sandbox or container with Python. Default: <c>Host</c> with the launcher <c>None</c> or on a loopback
    /// silo without authentication, and otherwise <c>Restricted</c>.
    /// </summary>
    public CodeNetwork? Network { get; set; }

    /// <summary>Absolute paths of additional files and folders that code in a sandbox or container may read. Default: none.</summary>
    public IReadOnlyList<string> Mounts { get; set; } = [];

    /// <summary>Additional environment variables that are set for scripts and notebooks. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; set; } =
        new Dictionary<string, string>();
}
