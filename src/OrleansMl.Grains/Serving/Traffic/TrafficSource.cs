namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>The sequence number of the last report applied from a silo.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficSource")]
internal sealed record TrafficSource
{
    [Id(0)]
    public required string Source { get; init; }

    [Id(1)]
    public required long Sequence { get; init; }
}
