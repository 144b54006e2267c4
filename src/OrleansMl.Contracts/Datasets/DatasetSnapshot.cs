using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>What readers get of a dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSnapshot")]
public sealed record DatasetSnapshot
{
    /// <summary>Its name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Newest version that is not blocked; 0 when there is none.</summary>
    [Id(1)]
    public required int LatestVersion { get; init; }

    /// <summary>The versions there are.</summary>
    [Id(2)]
    public required IReadOnlyList<int> Versions { get; init; }

    /// <summary>Who needs which version.</summary>
    [Id(3)]
    public IReadOnlyList<DatasetHold> Holds { get; init; } = [];

    /// <summary>The newest version's manifest.</summary>
    [Id(4)]
    public DatasetManifest? Latest { get; init; }

    /// <summary>What new rows are expected to be, YAML; null: they are not checked.</summary>
    [Id(5)]
    public string? Expectations { get; init; }

    /// <summary>What was decided about versions that were checked.</summary>
    [Id(6)]
    public IReadOnlyList<DatasetVerdict> Verdicts { get; init; } = [];

    /// <summary>In the response to blocking or unblocking a version: the effect on the dataset's rows. Otherwise null.</summary>
    [Id(20)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; init; }
}
