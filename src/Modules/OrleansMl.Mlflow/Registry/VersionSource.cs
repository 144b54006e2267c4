using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>What the <c>source</c> of a new version stands for.</summary>
/// <param name="Uri">Where clients find the files.</param>
/// <param name="Files">The files, if the cluster has them.</param>
internal sealed record VersionSource(string Uri, IReadOnlyList<TrackedFile> Files)
{
    /// <summary>The logged model that is registered, if any.</summary>
    public LoggedModel? Logged { get; init; }

    /// <summary>The servable version that is copied, if any.</summary>
    public ModelVersionSnapshot? Copied { get; init; }
}
