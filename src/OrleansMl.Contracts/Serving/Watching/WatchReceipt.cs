namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The response to a monitoring report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchReceipt")]
public sealed record WatchReceipt
{
    /// <summary>The number of the last time window that accepts no more counts. The silo can stop reporting this window and earlier ones.</summary>
    [Id(0)]
    public required long DurableThrough { get; init; }

    /// <summary>Whether the report was counted. False means that the report used an outdated monitoring profile, so the silo must discard its counts.</summary>
    [Id(1)]
    public required bool Taken { get; init; }
}
