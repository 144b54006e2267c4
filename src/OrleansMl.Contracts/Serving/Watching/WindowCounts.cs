using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The monitoring counts for a model version in one time window. Counts for the same version can be added together.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WindowCounts")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WindowCounts
{
    /// <summary>The window's number: its start in Unix seconds, divided by the window length.</summary>
    [Id(0)]
    public required long Window { get; init; }

    /// <summary>The number of requests.</summary>
    [Id(1)]
    public required long Calls { get; init; }

    /// <summary>The total number of rows in all requests during the time window.</summary>
    [Id(2)]
    public required long Rows { get; init; }

    /// <summary>The number of outlier rows.</summary>
    [Id(3)]
    public long Outliers { get; init; }

    /// <summary>
    /// The counts for each monitored input or output. They are in the same order as in the monitoring profile, which defines the
    /// histograms for this model version.
    /// </summary>
    [Id(4)]
    public required IReadOnlyList<FeatureCounts> Features { get; init; }

    /// <summary>The number of rows that the out-of-distribution detector checked.</summary>
    [Id(5)]
    public long MeasuredRows { get; init; }

    /// <summary>The number of rows flagged as out of distribution.</summary>
    [Id(6)]
    public long OutOfDistribution { get; init; }

    /// <summary>A sample of the rows, which is checked for incidents; null once the window has closed.</summary>
    [Id(7)]
    public InputSample? Sample { get; init; }

    /// <summary>The rejected requests, which the other counts leave out; null if there are none.</summary>
    [Id(8)]
    public IReadOnlyList<RejectionCount>? Rejections { get; init; }
}
