using OrleansMl.Client;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Operations;

[Trait("category", "cluster")]
public sealed class LostDatabaseTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_database_outage_of_a_minute_loses_nothing_that_was_acknowledged()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        string[] silos = ["silo-1", "silo-2", "silo-3"];
        var processes = silos.Select(cluster.Script.ProcessId).ToList();
        await using var predictions = CallStream.Predict(
            cluster.Client,
            cluster.UndisturbedVersion
        );
        await predictions.Warm.WaitAsync(cancellationToken);

        var run = await cluster.SubmitAsync("database-away");
        var queued = new List<TrainingRunId>();
        for (var i = 0; i < 2; i++)
            queued.Add(await cluster.SubmitAsync($"acknowledged-{i}"));
        await cluster.WatchAsync(run, snapshot =>
            snapshot.Phase == TrainingRunPhase.Running && snapshot.Checkpoints.Count > 0
        );

        await cluster.Script.RunAsync("database", "stop");
        var back = Task.Delay(Absence, TimeProvider.System, cancellationToken);
        using var impatient = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [cluster.Script.Url("silo-1")],
                Timeout = TimeSpan.FromSeconds(45),
                AttemptTimeout = TimeSpan.FromSeconds(40),
                MaxRetries = 0,
            }
        );
        var rejected = await Assert.ThrowsAsync<OrleansMlException>(() =>
            impatient.Runs.SubmitAsync(
                ClusterFixture.Config,
                new TrainingRunId("never-acknowledged"),
                cancellationToken
            )
        );
        output.WriteLine($"while it was away: {rejected.Message}");
        var unknown = await Assert.ThrowsAsync<OrleansMlException>(() =>
            impatient.StatusAsync(cancellationToken)
        );
        Assert.Contains("/health", unknown.Message);
        await back;
        var answersMeanwhile = predictions.Answers;
        // A probe or load balancer that took the silos out of service would end the predictions.
        foreach (var silo in silos)
            Assert.Equal("Degraded: database", await ReadyAsync(silo, cancellationToken));
        await cluster.Script.RunAsync("database", "start");

        var ended = await cluster.WatchAsync(run, snapshot => snapshot.EndedAt is not null);
        await cluster.AssertUndisturbedAsync(ended);
        foreach (var acknowledged in queued)
            await cluster.AssertUndisturbedAsync(
                await cluster.WatchAsync(acknowledged, snapshot => snapshot.EndedAt is not null)
            );
        // The silos recovered without a restart.
        Assert.Equal(processes, silos.Select(cluster.Script.ProcessId));
        var status = await cluster.Client.StatusAsync(cancellationToken);
        Assert.Equal(3, status.Silos.Count(silo => silo.Status == "Active"));
        // A loaded model needs no database.
        output.WriteLine($"{answersMeanwhile} predictions answered while it was away");
        Assert.True(answersMeanwhile > 100, $"{answersMeanwhile} answers");
        Assert.True(
            predictions.Errors.Count == 0,
            $"{predictions.Errors.Count} errors, the first: {predictions.Errors.FirstOrDefault()}"
        );
    }

    // Throws unless the answer is 200.
    private async Task<string> ReadyAsync(string silo, CancellationToken cancellationToken)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(
            new Uri(cluster.Script.Url(silo), "health/ready"),
            cancellationToken
        );
    }
}
