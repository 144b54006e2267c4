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

    /// <summary>The newest version that is not blocked, or 0 if there is none.</summary>
    [Id(1)]
    public required int LatestVersion { get; init; }

    /// <summary>The existing versions.</summary>
    [Id(2)]
    public required IReadOnlyList<int> Versions { get; init; }

    /// <summary>The runs and models that depend on this dataset. The dataset versions that they use cannot be deleted.</summary>
    [Id(3)]
    public IReadOnlyList<DatasetHold> Holds { get; init; } = [];

    /// <summary>The newest version's manifest.</summary>
    [Id(4)]
    public DatasetManifest? Latest { get; init; }

    /// <summary>The expectations for new rows, as YAML; null if rows are not validated.</summary>
    [Id(5)]
    public string? Expectations { get; init; }

    /// <summary>For each validated version, whether it was accepted or blocked.</summary>
    [Id(6)]
    public IReadOnlyList<DatasetVerdict> Verdicts { get; init; } = [];

    /// <summary>
    /// A description of how blocking or unblocking a version affected the dataset's rows. The note is set only in the response to a block
    /// or unblock request.
    /// </summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }

    /// <summary>How imports handle personal data, as a map from column name to action. The dictionary is null if no column has an action.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }

    /// <summary>The dataset's privacy budget, or null if the dataset was never private. While a dataset is private, <see cref="Latest"/> is null.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.DatasetPrivacy? Privacy { get; init; }
}
