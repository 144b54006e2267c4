namespace OrleansMl.Contracts.Flows;

/// <summary>A request to run a flow retroactively, either for earlier dataset versions or for past times on its schedule.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FlowBackfill")]
public sealed record FlowBackfill
{
    /// <summary>The backfill runs the flow for past versions of this dataset. If null, the flow is run for past scheduled times instead.</summary>
    [Id(0)]
    public string? Dataset { get; init; }

    /// <summary>The first dataset version for which the flow is run.</summary>
    [Id(1)]
    public int FirstVersion { get; init; } = 1;

    /// <summary>The last dataset version for which the flow is run. If null, the backfill ends at the newest version.</summary>
    [Id(2)]
    public int? LastVersion { get; init; }

    /// <summary>The start of the time range to backfill.</summary>
    [Id(3)]
    public DateTimeOffset? From { get; init; }

    /// <summary>
    /// The end of the time range to backfill. If the end is null or in the future, the range ends at the current
    /// time.
    /// </summary>
    [Id(4)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>The maximum number of concurrent runs.</summary>
    [Id(5)]
    public int Parallel { get; init; } = 1;
}
