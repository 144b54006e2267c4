namespace OrleansMl.Contracts.Models;

/// <summary>The scores of a model's versions on the rows added by each dataset version, showing the effect of new data and any forgetting.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelHistory")]
public sealed record ModelHistory
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The compared metric: the first output's accuracy, or r2 for a numeric output.</summary>
    [Id(1)]
    public required string Metric { get; init; }

    /// <summary>The versions, newest first.</summary>
    [Id(2)]
    public required IReadOnlyList<ModelHistoryVersion> Versions { get; init; }
}
