using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Grains.Tests.Datasets;
using OrleansMl.Grains.Tests.Operations;
using static OrleansMl.Grains.Tests.Security.GuardedCluster;

namespace OrleansMl.Grains.Tests.Security;

public sealed class TrainingByClientsTests
{
    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task A_client_submits_watches_and_cancels_runs_of_its_models()
    {
        await using var cluster = await StartAsync();
        await Hosted(cluster)
            .GetGrain<IDatasetGrain>("fashion")
            .CommitAsync(TestDatasets.Spending("a"), Cancel);
        await SubmitAsync(Hosted(cluster), "other", "bank");
        var token = Issue(cluster, AccessRole.Trainer, "shop-*");

        var queued = await WithAsync(token, () => SubmitAsync(cluster.Grains, "mine", "shop-a"));
        var check = await WithAsync(token, () =>
            cluster
                .Grains.GetGrain<ITrainingGrain>("mine")
                .CheckAsync(Configuration("shop-a"), Cancel)
        );
        var watched = await WithAsync(token, () => WatchAndCancelAsync("mine"));
        var misfit = await Assert.ThrowsAsync<InvalidInputException>(() =>
            WithAsync(token, () => SubmitAsync(cluster.Grains, "misfit", "shop-a", "agee"))
        );

        Assert.Equal("fashion@1", queued.Spec.Dataset.ToString());
        Assert.Equal("shop-a", check.Model);
        Assert.Equal(
            (TrainingRunPhase.Queued, TrainingRunPhase.Cancelled),
            (watched[0], watched[^1])
        );
        var detail = Assert.Single(misfit.Details!);
        Assert.Equal(3, detail.Line);
        Assert.Contains("'age'", detail.Message, StringComparison.Ordinal);
        Assert.Contains(
            "trainer",
            await RejectedAsync(Issue(cluster, AccessRole.Reader), () =>
                SubmitAsync(cluster.Grains, "theirs", "shop-a")
            ),
            StringComparison.Ordinal
        );
        foreach (
            var call in new Func<Task>[]
            {
                () => SubmitAsync(cluster.Grains, "theirs", "bank"),
                () => cluster.Run("other").GetAsync(Cancel),
                () => WatchAndCancelAsync("other"),
                () => cluster.Run("other").CancelAsync(Cancel),
            }
        )
            Assert.Contains("bank", await RejectedAsync(token, call), StringComparison.Ordinal);
        Assert.Equal(
            [
                ("run/mine", AuditOutcome.Asked),
                ("run/mine", AuditOutcome.Done),
                ("run/misfit", AuditOutcome.Asked),
                ("run/misfit", AuditOutcome.Refused),
                ("run/theirs", AuditOutcome.Refused),
                ("run/theirs", AuditOutcome.Asked),
                ("run/theirs", AuditOutcome.Refused),
            ],
            cluster
                .Audit.Records.Where(entry => entry.Action == "run.submit")
                .Select(entry => (entry.Subject, entry.Outcome))
        );

        // Later events arrive through further calls, which the guard must also permit.
        async Task<List<TrainingRunPhase>> WatchAndCancelAsync(string run)
        {
            List<TrainingRunPhase> phases = [];
            await foreach (var seen in cluster.Run(run).WatchAsync(Cancel))
            {
                phases.Add(seen.Run.Phase);
                if (phases.Count == 1)
                    await cluster.Run(run).CancelAsync(Cancel);
            }

            return phases;
        }
    }

    [Fact]
    public async Task Scoring_jobs_are_submitted_with_the_checks_of_the_gateway()
    {
        await using var cluster = await StartAsync();
        var token = Issue(cluster, AccessRole.Trainer, "shop-*");

        Assert.Contains(
            "bank",
            await RejectedAsync(token, () => ScoreAsync("{model: bank, dataset: none}")),
            StringComparison.Ordinal
        );
        var missing = await Assert.ThrowsAsync<NotFoundException>(() =>
            WithAsync(token, () => ScoreAsync("{model: shop-a, dataset: none}"))
        );
        Assert.Contains("none", missing.Message, StringComparison.Ordinal);
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            WithAsync(token, () => ScoreAsync("modle: shop-a"))
        );
        Assert.Equal(1, error.Details![0].Line);

        Task<InferenceJobSnapshot> ScoreAsync(string document) =>
            cluster.Grains.GetGrain<IScoringGrain>("s").SubmitAsync(document, Cancel);
    }

    private static Task<TrainingRunSnapshot> SubmitAsync(
        IGrainFactory grains,
        string run,
        string model,
        string column = "age"
    ) => grains.GetGrain<ITrainingGrain>(run).SubmitAsync(Configuration(model, column), Cancel);

    private static string Configuration(string model, string column = "age") =>
        $$"""
            model: {{model}}
            dataset: fashion
            input_features: [{name: {{column}}, type: number}]
            output_features: [{name: spent, type: number}]
            """;
}
