namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The response to a monitoring report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchReceipt")]
public sealed record WatchReceipt
{
    /// <summary>Windows up to this number are durable or too late: they need not be reported again.</summary>
    [Id(0)]
    public required long DurableThrough { get; init; }

    /// <summary>Whether the report was counted. If not, its profile is not the model's current one and its counts must be discarded.</summary>
    [Id(1)]
    public required bool Taken { get; init; }
}
