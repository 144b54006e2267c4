namespace OrleansMl.Contracts.Datasets;

/// <summary>Protects a dataset version from deletion while a run or a model depends on it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetHold")]
public sealed record DatasetHold
{
    /// <summary>The run or model version that depends on the data, written as <c>run/…</c> or <c>model/…</c>.</summary>
    [Id(0)]
    public required string Holder { get; init; }

    /// <summary>The dataset version that is protected from deletion.</summary>
    [Id(1)]
    public required int Version { get; init; }
}
