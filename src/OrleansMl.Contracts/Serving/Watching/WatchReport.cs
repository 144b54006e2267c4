using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// One silo's monitoring counts for one model version. A report covers every time window that has not been stored yet. The counts are
/// running totals, so resending a report does not double-count requests.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchReport")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WatchReport
{
    /// <summary>The silo process that sends the report. A restarted silo has a new identity, and its counts start at 0.</summary>
    [Id(0)]
    public required string Reporter { get; init; }

    /// <summary>The version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>
    /// Identifies the histogram bins and window length that the silo used for counting. The report is rejected if these settings are out
    /// of date.
    /// </summary>
    [Id(2)]
    public required string Profile { get; init; }

    /// <summary>The silo's cumulative counts for each time window.</summary>
    [Id(3)]
    public required IReadOnlyList<WindowCounts> Windows { get; init; }

    /// <summary>The newest outliers.</summary>
    [Id(4)]
    public IReadOnlyList<OutlierExample> Outliers { get; init; } = [];

    /// <summary>The newest rows flagged as out of distribution.</summary>
    [Id(5)]
    public IReadOnlyList<OutlierExample>? OutOfDistribution { get; init; }

    /// <summary>Warnings from the silo's out-of-distribution detector, for example about an input that it ignores.</summary>
    [Id(6)]
    public IReadOnlyList<string>? Problems { get; init; }
}
