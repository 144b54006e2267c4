namespace OrleansMl.Grains.Flows;

/// <summary>Tracks which flows subscribe to a subject. Keyed by the subject, such as <c>data/parcels</c>.</summary>
[Alias("oml.INoticeBoardGrain")]
internal interface INoticeBoardGrain : IGrainWithStringKey
{
    /// <summary>Subscribes a flow durably.</summary>
    [Alias("Watch")]
    Task WatchAsync(string flow, CancellationToken cancellationToken);

    /// <summary>Unsubscribes a flow.</summary>
    [Alias("Forget")]
    Task ForgetAsync(string flow, CancellationToken cancellationToken);

    /// <summary>Notifies all subscribers. Once this returns, each will check its triggers even if a silo fails.</summary>
    [Alias("Tell")]
    Task TellAsync(CancellationToken cancellationToken);
}
