namespace OrleansMl.Services.Events;

/// <summary>Consumes one leased partition.</summary>
internal interface IPartitionConsumer
{
    /// <summary>Makes an idle consumer fetch. It does not poll: it waits for this call or for its topic's signal. Thread-safe.</summary>
    void Wake();

    /// <summary>Runs until it is cancelled or loses its lease. It does not throw.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
