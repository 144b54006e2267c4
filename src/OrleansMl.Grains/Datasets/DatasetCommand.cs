namespace OrleansMl.Grains.Datasets;

/// <summary>A completed commit and the version that it created, kept to deduplicate retries.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetCommand")]
internal sealed record DatasetCommand
{
    [Id(0)]
    public required string CommandId { get; init; }

    [Id(1)]
    public required int Version { get; init; }
}
