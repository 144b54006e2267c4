using OrleansMl.Cluster.Tests.Operations;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Stops the database mid-round, so that the remaining updates arrive during the outage.</summary>
internal sealed class LostDatabase(ClusterScript script, int round) : IDisturbance
{
    /// <summary>Updates acknowledged before the outage.</summary>
    public const int Before = FederatedRun.Devices / 2;

    /// <summary>The round deadline. Shorter than the database outage, so that it must be extended.</summary>
    public const int DeadlineSeconds = 45;

    // Longer than any call, lease or retry waits.
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(65);

    private readonly TaskCompletionSource _halfWay = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly TaskCompletionSource _away = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private int _updates;

    public Task TrainingAsync(int ofRound, int device, CancellationToken cancellationToken) =>
        ofRound == round && device >= Before
            ? _away.Task.WaitAsync(cancellationToken)
            : Task.CompletedTask;

    public void Acknowledged(int ofRound, int updates)
    {
        if (ofRound != round)
            return;
        Volatile.Write(ref _updates, updates);
        if (updates >= Before)
            _halfWay.TrySetResult();
    }

    /// <summary>Stops the database when the round is half full, and later restarts it.</summary>
    /// <returns>How many of the round's updates were acknowledged when it came back.</returns>
    public async Task<int> RunAsync(FederatedRun run)
    {
        await run.WaitAsync(_halfWay.Task);
        await script.RunAsync("database", "stop");
        _away.SetResult();
        await Task.Delay(Absence, TimeProvider.System, TestContext.Current.CancellationToken);
        var acknowledged = Volatile.Read(ref _updates);
        await script.RunAsync("database", "start");
        return acknowledged;
    }
}
