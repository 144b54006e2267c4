using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The projects of this silo's copy of the key ring, which changes replace.</summary>
public sealed class ReplicatedProjects(KeyRing ring) : IProjects
{
    /// <inheritdoc/>
    public bool Any => ring.Projects.Any;

    /// <inheritdoc/>
    public bool IsCurrent => !ring.IsStale;

    /// <inheritdoc/>
    public IReadOnlyList<string> Names => ring.Projects.Names;

    /// <inheritdoc/>
    public bool Exists(string project) => ring.Projects.Exists(project);

    /// <inheritdoc/>
    public string OwnerOf(ReadOnlySpan<char> name) => ring.Projects.OwnerOf(name);

    /// <inheritdoc/>
    public bool MayRead(string project, ResourceKind kind, ReadOnlySpan<char> name) =>
        ring.Projects.MayRead(project, kind, name);

    /// <inheritdoc/>
    public IReadOnlyList<ProjectShare> SharedWith(string project) =>
        ring.Projects.SharedWith(project);

    /// <inheritdoc/>
    public ProjectQuotas QuotasOf(string project) => ring.Projects.QuotasOf(project);

    /// <inheritdoc/>
    public string Qualify(string project, string id) => ring.Projects.Qualify(project, id);
}
