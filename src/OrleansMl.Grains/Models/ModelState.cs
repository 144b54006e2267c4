using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Persistent state of a model. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.ModelState")]
internal sealed record ModelState
{
    /// <summary>The latest version that can be served; 0 if there is none.</summary>
    [Id(0)]
    public int LastVersion { get; init; }

    [Id(1)]
    public DateTimeOffset CreatedAt { get; init; }

    [Id(2)]
    public DateTimeOffset UpdatedAt { get; init; }

    [Id(3)]
    public IReadOnlyDictionary<string, int> Aliases { get; init; } = new Dictionary<string, int>();

    /// <summary>Newest first.</summary>
    [Id(4)]
    public IReadOnlyList<AliasChange> History { get; init; } = [];

    /// <summary>Total number of alias moves, including those no longer in the history.</summary>
    [Id(5)]
    public long Moves { get; init; }

    /// <summary>A registration that has a version number but is not complete. It is completed before any other change.</summary>
    [Id(6)]
    public PendingVersion? Pending { get; init; }

    /// <summary>Oldest first.</summary>
    [Id(7)]
    public IReadOnlyList<ModelCommand> Commands { get; init; } = [];

    [Id(8)]
    public bool IsPipeline { get; init; }

    /// <summary>
    /// True if <c>champion</c> was set only to shield callers from an incompatible or rejected version. The alias then advances to each
    /// newer version that is fit to serve, as requests did before it existed.
    /// </summary>
    [Id(9)]
    public bool ChampionFollows { get; init; }

    /// <summary>The newest version compatible with requests that name no version; null if that is the latest version.</summary>
    [Id(10)]
    public int? Shared { get; init; }

    /// <summary>The classes that an application has trained the model with; null if there are none.</summary>
    [Id(210)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowClasses? RowClasses { get; init; }

    [Id(11)]
    public ReviewRules Review { get; init; } = new();

    /// <summary>At most one per version, newest first.</summary>
    [Id(12)]
    public IReadOnlyList<VersionProposal> Proposals { get; init; } = [];

    /// <summary>The format of each version that is stored but not served.</summary>
    [Id(13)]
    public IReadOnlyDictionary<int, string>? Stored { get; init; }

    [Id(14)]
    public IReadOnlyList<int>? Deleted { get; init; }

    /// <summary>Deleted versions whose files and records may not have been released yet.</summary>
    [Id(15)]
    public IReadOnlyList<int>? Releasing { get; init; }

    [Id(16)]
    public bool HasDeletedServable { get; init; }

    /// <summary>The deleted versions that can still be restored.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TrashedVersion>? Trashed { get; init; }

    /// <inheritdoc cref="ModelSnapshot.Suspensions"/>
    [Id(250)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AliasChange>? Suspensions { get; init; }

    public bool Exists() => LastVersion > 0 || Stored is { Count: > 0 };
}
