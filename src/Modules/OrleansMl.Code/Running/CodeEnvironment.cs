using OrleansMl.Core.Code;

namespace OrleansMl.Code.Running;

/// <summary>An environment with its programs located on this machine, or named as they are inside its image.</summary>
internal sealed record CodeEnvironment
{
    public required string Name { get; init; }

    public required CodeLauncher Launcher { get; init; }

    /// <summary>The path of <c>bwrap</c>, <c>podman</c> or <c>docker</c>.</summary>
    public string? LauncherPath { get; init; }

    /// <summary>Whether Docker's daemon runs in rootless mode.</summary>
    public bool HasRootlessDaemon { get; init; }

    public string? Image { get; init; }

    public string? Python { get; init; }

    public string? PythonVersion { get; init; }

    public string? Dotnet { get; init; }

    /// <summary>The paths that a sandbox or container may read.</summary>
    public required IReadOnlyList<string> Mounts { get; init; }

    public required IReadOnlyDictionary<string, string> Variables { get; init; }

    /// <summary>Describes the environment for a task's result.</summary>
    public string Describe()
    {
        string?[] details =
        [
            $"launcher {Launcher.ToString().ToLowerInvariant()}",
            Image is null ? null : $"image {Image}",
            PythonVersion is null ? null : $"Python {PythonVersion} at {Python}",
        ];
        return $"{Name} ({string.Join(", ", details.OfType<string>())})";
    }
}
