namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>What happens to a cluster while devices train. Called from many threads.</summary>
internal interface IDisturbance
{
    /// <summary>Called when a device has a round's weights. The device starts training when this completes.</summary>
    Task TrainingAsync(int round, int device, CancellationToken cancellationToken);

    /// <summary>So many of a round's updates were acknowledged.</summary>
    void Acknowledged(int round, int updates);
}
