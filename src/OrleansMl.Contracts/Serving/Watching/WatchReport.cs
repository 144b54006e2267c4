namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>One silo's counts for one model version. It holds the complete counts of all windows that are not yet durable, so repeating it has no effect.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchReport")]
public sealed record WatchReport
{
    /// <summary>The reporting silo incarnation; counts start at 0 after a restart.</summary>
    [Id(0)]
    public required string Reporter { get; init; }

    /// <summary>The version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The profile used for counting. Reports with a different profile are rejected.</summary>
    [Id(2)]
    public required string Profile { get; init; }

    /// <summary>The windows, each with the silo's cumulative counts.</summary>
    [Id(3)]
    public required IReadOnlyList<WindowCounts> Windows { get; init; }

    /// <summary>The newest outliers.</summary>
    [Id(4)]
    public IReadOnlyList<OutlierExample> Outliers { get; init; } = [];

    /// <summary>The newest rows that are far from the reference data.</summary>
    [Id(5)]
    public IReadOnlyList<OutlierExample>? OutOfDistribution { get; init; }

    /// <summary>What the silo's detector of such rows cannot do.</summary>
    [Id(6)]
    public IReadOnlyList<string>? Problems { get; init; }
}
