using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The current state of a dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSnapshot")]
public sealed record DatasetSnapshot
{
    /// <summary>The dataset's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Newest version that is not blocked; 0 when there is none.</summary>
    [Id(1)]
    public required int LatestVersion { get; init; }

    /// <summary>The existing versions.</summary>
    [Id(2)]
    public required IReadOnlyList<int> Versions { get; init; }

    /// <summary>The holds that prevent versions from being deleted.</summary>
    [Id(3)]
    public IReadOnlyList<DatasetHold> Holds { get; init; } = [];

    /// <summary>The newest version's manifest.</summary>
    [Id(4)]
    public DatasetManifest? Latest { get; init; }

    /// <summary>The expectations for new rows, as YAML; null if rows are not validated.</summary>
    [Id(5)]
    public string? Expectations { get; init; }

    /// <summary>The verdicts on validated versions.</summary>
    [Id(6)]
    public IReadOnlyList<DatasetVerdict> Verdicts { get; init; } = [];

    /// <summary>In the response to blocking or unblocking a version: the effect on the dataset's rows. Otherwise null.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }

    /// <summary>The actions for personal data that imports apply, by column; null if there are none.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }

    /// <summary>The privacy budget; null if the dataset was never private. A private dataset has no <see cref="Latest"/>.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.DatasetPrivacy? Privacy { get; init; }
}
