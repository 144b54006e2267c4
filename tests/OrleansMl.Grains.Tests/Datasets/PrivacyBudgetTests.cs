using OrleansMl.Contracts;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Training;

namespace OrleansMl.Grains.Tests.Datasets;

public sealed class PrivacyBudgetTests
{
    private static readonly PrivacyPolicy Policy = new() { Epsilon = 0.3 };

    private static readonly TrainingRunSpec Spec = TestRuns.Spec() with
    {
        DatasetPolicy = Policy,
        Privacy = new PrivacyGuarantee
        {
            Epsilon = 0.1,
            Delta = 1e-5,
            NoiseMultiplier = 30,
            SamplingRate = 0.1,
            Steps = 100,
            ClipNorm = 1,
        },
    };

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task A_restarted_run_is_charged_once_and_continues_from_its_checkpoint()
    {
        await using var cluster = await GrainCluster.StartAsync();
        await TestRuns.ImportAsync(cluster);
        var (dataset, run) = (cluster.Dataset("fashion"), cluster.Run("r1"));
        await dataset.SetPrivacyAsync(Policy, Cancel);

        // A silo died after the charge and before the run was stored.
        await dataset.ChargeAsync(
            new BudgetCharge
            {
                Run = "r1",
                Version = 1,
                Epsilon = 0.1,
                Delta = 1e-5,
            },
            Cancel
        );
        await cluster.DeactivateAsync(dataset);
        await run.SubmitAsync(Spec, Cancel);
        await cluster.DriveAsync(cluster.Supervisor().NextAsync());
        await run.ReportCheckpointAsync(1, TestRuns.Checkpoint("r1", 40), Cancel);
        cluster.Supervisor().Finish(new TrainingRunId("r1"));
        await run.EndAttemptAsync(TestRuns.End(1, AttemptOutcome.InvalidInput), Cancel);
        await cluster.DeactivateAsync(run);
        await cluster.DeactivateAsync(dataset);

        await run.SubmitAsync(Spec, Cancel);
        await run.ResumeAsync(Cancel);
        var second = await cluster.DriveAsync(cluster.Supervisor().NextAsync());

        Assert.Equal(40, second.ResumeFrom!.Step);
        Assert.NotEmpty(second.Dataset.Shards);
        Assert.Equal(
            AttemptDirective.Stale,
            await run.CompleteAsync(TestRuns.Result(second.Run, 1), Cancel)
        );
        await run.CompleteAsync(TestRuns.Result(second), Cancel);
        Assert.Equal("r1", Assert.Single((await dataset.GetAsync(Cancel))!.Privacy!.Charges).Run);
        Assert.Equal(
            0.1,
            (await cluster.Model("churn").GetVersionAsync(1, Cancel))!.Lineage.Privacy!.Epsilon
        );
    }

    [Fact]
    public async Task Concurrent_runs_cannot_overspend_and_nothing_refunds_them()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var dataset = cluster.Dataset("fashion");
        await dataset.SetPrivacyAsync(Policy, Cancel);
        await dataset.CommitAsync(TestDatasets.Commit("first") with { IsImport = true }, Cancel);
        await Assert.ThrowsAsync<AccessRefusedException>(() =>
            cluster.Run("plain").SubmitAsync(TestRuns.Spec(), Cancel)
        );

        var accepted = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(i => TrySubmitAsync($"r{i}", Spec))
        );

        Assert.Equal(3, accepted.Count(isAccepted => isAccepted));
        foreach (var charge in (await dataset.GetAsync(Cancel))!.Privacy!.Charges)
            await dataset.ReleaseAsync($"run/{charge.Run}", Cancel);
        await dataset.PruneAsync(version: null);
        await dataset.SetPrivacyAsync(null, Cancel);
        await dataset.CommitAsync(TestDatasets.Commit("second"), Cancel);
        await dataset.SetPrivacyAsync(Policy, Cancel);
        Assert.False(await TrySubmitAsync("again", Spec with { Dataset = new("fashion", 2) }));
        await Assert.ThrowsAsync<ConflictException>(() =>
            dataset.SetPrivacyAsync(Policy with { Epsilon = 0.2 }, Cancel)
        );

        async Task<bool> TrySubmitAsync(string id, TrainingRunSpec spec)
        {
            try
            {
                await cluster.Run(id).SubmitAsync(spec, Cancel);
                return true;
            }
            catch (ConflictException)
            {
                Assert.Null(await cluster.Run(id).GetAsync(Cancel));
                return false;
            }
        }
    }
}
