using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of a dataset. Collections are replaced, never mutated.</summary>
[GenerateSerializer]
[Alias("oml.DatasetState")]
internal sealed record DatasetState
{
    /// <summary>The highest version number ever assigned. Numbers are never reused.</summary>
    [Id(0)]
    public int LastVersion { get; init; }

    [Id(1)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Oldest first.</summary>
    [Id(2)]
    public IReadOnlyList<DatasetVersionEntry> Versions { get; init; } = [];

    [Id(3)]
    public IReadOnlyList<DatasetHold> Holds { get; init; } = [];

    /// <summary>A commit that has a version number but is not complete. It is completed before the next commit or deletion.</summary>
    [Id(4)]
    public PendingCommit? Pending { get; init; }

    /// <summary>Oldest first.</summary>
    [Id(5)]
    public IReadOnlyList<DatasetCommand> Commands { get; init; } = [];

    /// <summary>Deleted versions whose manifests and artifact references have yet to be removed.</summary>
    [Id(6)]
    public IReadOnlyList<int> Deleting { get; init; } = [];

    /// <summary>The versions in the trash, which keep their manifests and files.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DatasetVersionEntry>? Trashed { get; init; }

    /// <summary>The YAML expectations for new rows; null if rows are not validated.</summary>
    [Id(7)]
    public string? Expectations { get; init; }

    /// <summary>The last action that an import applied to each column. It outlives the versions, so that no deletion lifts a protection.</summary>
    [Id(40)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }

    /// <summary>Returns <see cref="PersonalColumns"/> with the actions of a commit.</summary>
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumnsAfter(
        PendingCommit commit
    )
    {
        if (commit.Revision is not null || commit.Manifest.PersonalData is not { } columns)
            return PersonalColumns;

        var actions = PersonalColumns?.ToDictionary() ?? [];
        foreach (var column in columns.Where(column => column.Action is not null))
            actions[column.Column] = column.Action!.Value;
        return actions.Count > 0 ? actions : null;
    }

    /// <summary>The privacy budget and its ledger, which outlive all versions; null if the dataset was never private.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatasetPrivacy? Privacy { get; init; }

    /// <summary>Always written and never read. Without it, a silo of the previous release would overlook packed manifests.</summary>
    [Id(110)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCompact { get; init; }

    /// <summary>The first and last number of each run of consecutive versions. Only <see cref="DatasetStore"/> sees it.</summary>
    [Id(111)]
    public IReadOnlyList<int>? VersionRanges { get; init; }

    /// <summary>The verdicts on the versions in <see cref="VersionRanges"/> and <see cref="TrashedRanges"/>.</summary>
    [Id(112)]
    public IReadOnlyList<DatasetVerdict>? Verdicts { get; init; }

    /// <summary>Like <see cref="VersionRanges"/>, for <see cref="Trashed"/>.</summary>
    [Id(113)]
    public IReadOnlyList<int>? TrashedRanges { get; init; }
}
