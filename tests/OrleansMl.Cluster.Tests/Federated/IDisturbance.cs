namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Injects faults while devices train. Called concurrently.</summary>
internal interface IDisturbance
{
    /// <summary>Called when a device has a round's weights. The device starts training when this completes.</summary>
    Task TrainingAsync(int round, int device, CancellationToken cancellationToken);

    /// <summary>Reports how many of a round's updates have been acknowledged.</summary>
    void Acknowledged(int round, int updates);
}
