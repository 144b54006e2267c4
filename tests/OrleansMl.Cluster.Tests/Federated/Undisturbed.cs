namespace OrleansMl.Cluster.Tests.Federated;

internal sealed class Undisturbed : IDisturbance
{
    public Task TrainingAsync(int round, int device, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public void Acknowledged(int round, int updates) { }
}
