using System.Collections.Frozen;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The projects of one revision, indexed for lookups that do not allocate. Immutable.</summary>
public sealed class ProjectTable : IProjects
{
    private readonly FrozenDictionary<string, ProjectSnapshot> _projects;
    private readonly FrozenDictionary<string, ProjectSnapshot>.AlternateLookup<
        ReadOnlySpan<char>
    > _byPrefix;
    private readonly FrozenDictionary<string, ProjectShare[]>.AlternateLookup<
        ReadOnlySpan<char>
    > _sharesByName;
    private readonly ILookup<string, ProjectShare> _sharesByRecipient;

    /// <summary>Indexes the projects, and adds the default project if it is not among them.</summary>
    public ProjectTable(IEnumerable<ProjectSnapshot> projects)
    {
        var all = projects.ToDictionary(project => project.Name);
        all.TryAdd(ProjectSnapshot.DefaultName, new() { Name = ProjectSnapshot.DefaultName });
        _projects = all.ToFrozenDictionary(StringComparer.Ordinal);
        _byPrefix = _projects.GetAlternateLookup<ReadOnlySpan<char>>();
        Names =
        [
            ProjectSnapshot.DefaultName,
            .. all.Keys.Except([ProjectSnapshot.DefaultName]).Order(StringComparer.Ordinal),
        ];

        var shares = all.Values.SelectMany(project => project.Shares).ToList();
        _sharesByRecipient = shares.ToLookup(share => share.With);
        _sharesByName = shares
            .GroupBy(share => share.Name)
            .ToFrozenDictionary(same => same.Key, same => same.ToArray(), StringComparer.Ordinal)
            .GetAlternateLookup<ReadOnlySpan<char>>();
    }

    /// <summary>A cluster that has only the default project.</summary>
    public static ProjectTable Empty { get; } = new([]);

    /// <inheritdoc/>
    public bool Any => _projects.Count > 1;

    /// <inheritdoc/>
    public bool IsCurrent => true;

    /// <inheritdoc/>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Removes the <c>@version</c> from a name, if it has one.</summary>
    public static ReadOnlySpan<char> WithoutVersion(ReadOnlySpan<char> name) =>
        name.IndexOf('@') is >= 0 and var at ? name[..at] : name;

    /// <summary>Returns a project, or null if it does not exist.</summary>
    public ProjectSnapshot? Find(string project) => _projects.GetValueOrDefault(project);

    /// <inheritdoc/>
    public bool Exists(string project) => _projects.ContainsKey(project);

    /// <inheritdoc/>
    public string OwnerOf(ReadOnlySpan<char> name) =>
        name.IndexOf('.') is > 0 and var dot && _byPrefix.TryGetValue(name[..dot], out var owner)
            ? owner.Name
            : ProjectSnapshot.DefaultName;

    /// <inheritdoc/>
    public bool MayRead(string project, ResourceKind kind, ReadOnlySpan<char> name)
    {
        if (OwnerOf(name) == project)
            return true;
        if (!_sharesByName.TryGetValue(WithoutVersion(name), out var shares))
            return false;

        foreach (var share in shares)
        {
            if (share.Kind == kind && share.With == project)
                return true;
        }
        return false;
    }

    /// <inheritdoc/>
    public IReadOnlyList<ProjectShare> SharedWith(string project) =>
        [.. _sharesByRecipient[project]];

    /// <inheritdoc/>
    public ProjectQuotas QuotasOf(string project) =>
        Find(project)?.Quotas ?? ProjectQuotas.Unlimited;

    /// <inheritdoc/>
    public string Qualify(string project, string id) =>
        project == ProjectSnapshot.DefaultName || OwnerOf(id) == project ? id : $"{project}.{id}";
}
