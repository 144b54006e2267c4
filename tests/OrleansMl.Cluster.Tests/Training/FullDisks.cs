using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Silo.Tests.Federated;

namespace OrleansMl.Cluster.Tests.Training;

/// <summary>Small disks under the silos' scratch folders.</summary>
internal sealed class FullDisks : IAsyncDisposable
{
    private readonly Dictionary<string, SmallDisk> _disks = [];
    private readonly ClusterFixture _cluster;
    private readonly ITestOutputHelper _output;

    private FullDisks(ClusterFixture cluster, ITestOutputHelper output) =>
        (_cluster, _output) = (cluster, output);

    /// <summary>Mounts one for each silo; null where only root may do that.</summary>
    public static async Task<FullDisks?> TryMountAsync(
        ClusterFixture cluster,
        ITestOutputHelper output
    )
    {
        var disks = new FullDisks(cluster, output);
        foreach (var name in new[] { "silo-1", "silo-2", "silo-3" })
        {
            var scratch = Path.Combine(cluster.Script.Folder, name, "data", "scratch");
            if (await SmallDisk.TryMountAsync(mebibytes: 64, scratch) is not { } disk)
                return null;
            disks._disks[name] = disk;
        }
        return disks;
    }

    /// <summary>Fills the disk of the run's silo. The run resumes elsewhere and the silo keeps serving.</summary>
    /// <returns>The attempt that was handed over.</returns>
    public async Task<int> FillAsync(TrainingRunId run)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var seen = await _cluster.AtWorkAsync(run);
        var silo = ClusterFixture.SiloOf(seen);

        var filled = TimeProvider.System.GetTimestamp();
        _disks[silo].Fill();

        var moved = await _cluster.WatchAsync(run, snapshot =>
            snapshot.Phase == TrainingRunPhase.Running && snapshot.Attempt > seen.Attempt
        );
        _output.WriteLine(
            $"on {ClusterFixture.SiloOf(moved)} {TimeProvider.System.GetElapsedTime(filled).TotalSeconds:F1} s after the disk of {silo} was full"
        );
        Assert.NotEqual(silo, ClusterFixture.SiloOf(moved));
        var left = moved.Attempts.Single(attempt => attempt.Number == seen.Attempt);
        Assert.Equal(AttemptOutcome.HandedOver, left.Outcome);
        Assert.Contains("scratch", left.Error, StringComparison.Ordinal);
        using var there = new OrleansMlClient(_cluster.Script.Url(silo).ToString());
        var status = await there.StatusAsync(cancellationToken);
        Assert.All(status.Pool.Slots, slot =>
            Assert.Equal(
                slot.Slot.StartsWith(silo, StringComparison.Ordinal),
                slot.Problem is not null
            )
        );
        // The silo keeps serving.
        var model = there.Model(
            ClusterFixture.Model,
            _cluster.UndisturbedVersion.ToString(CultureInfo.InvariantCulture)
        );
        await model.PredictAsync(
            new Dictionary<string, object?> { ["x"] = 0.25, ["y"] = 0.75 },
            cancellationToken
        );
        _disks[silo].Clear();
        return seen.Attempt;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var disk in _disks.Values)
            await disk.DisposeAsync();
    }
}
