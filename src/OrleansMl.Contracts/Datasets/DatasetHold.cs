namespace OrleansMl.Contracts.Datasets;

/// <summary>A reference from a run or model version that prevents the deletion of a dataset version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetHold")]
public sealed record DatasetHold
{
    /// <summary>The run or model version that uses the dataset version, written as <c>run/…</c> or <c>model/…</c>.</summary>
    [Id(0)]
    public required string Holder { get; init; }

    /// <summary>The dataset version that is protected from deletion.</summary>
    [Id(1)]
    public required int Version { get; init; }
}
