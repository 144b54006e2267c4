using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Services.Datasets.Sources;

[GenerateSerializer, Immutable]
[Alias("oml.SyncStart")]
internal sealed record SyncStart
{
    /// <summary>The version that an earlier attempt of the command committed, if any.</summary>
    [Id(0)]
    public int? Committed { get; init; }

    /// <summary>The last existing version, blocked or not; 0 if there is none.</summary>
    [Id(1)]
    public int LastVersion { get; init; }

    /// <summary>The position of that version. Blocked rows count as read, or unblocking would duplicate them.</summary>
    [Id(2)]
    public DatasetSync? Sync { get; init; }

    /// <summary>The newest version that is not blocked.</summary>
    [Id(3)]
    public DatasetManifest? Latest { get; init; }

    [Id(4)]
    public IReadOnlyList<int> Blocked { get; init; } = [];

    [Id(5)]
    public bool IsPrivate { get; init; }
}
