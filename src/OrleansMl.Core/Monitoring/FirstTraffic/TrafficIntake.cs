namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>A version's requests on their way into the <see cref="TrafficHistory"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficIntake")]
public sealed record TrafficIntake
{
    /// <summary>The windows that are too few for a block.</summary>
    [Id(0)]
    public TrafficBlock Open { get; init; } = new();

    /// <summary>The previous block, which waits for the next because a fault may have begun in it unnoticed; null if there is none.</summary>
    [Id(1)]
    public TrafficBlock? Waiting { get; init; }

    /// <summary>How many blocks in a row have had an alert.</summary>
    [Id(2)]
    public int FaultyBlocks { get; init; }
}
