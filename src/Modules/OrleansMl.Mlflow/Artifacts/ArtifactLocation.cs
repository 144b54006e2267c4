using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Mlflow.Artifacts;

/// <summary>A file or folder of a run, logged model or registered version that the caller may read.</summary>
/// <param name="Root">The run's or model's top folder.</param>
/// <param name="Project">The project that owns it.</param>
/// <param name="Path">The normalized path below the root.</param>
internal sealed record ArtifactLocation(FileRoot Root, string Project, string Path)
{
    /// <summary>Why the files cannot be changed; null if they can.</summary>
    public string? ReadOnlyReason { get; init; }

    /// <summary>For a version that has no MLflow files of its own: the version from which they are generated.</summary>
    public ModelVersionSnapshot? Generated { get; init; }
}
