using OrleansMl.Contracts;
using OrleansMl.Federated.Publishing;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Evaluations;

/// <summary>What a job's evaluations compare with, and which promotions they justify.</summary>
public sealed class JobComparisonTests
{
    private const string OnDevices =
        "source: devices, target_min: 0, target_max: 10, compare_with: ";
    private const string WithChampion = OnDevices + "fashion@champion";
    private const string HasGain = "mae_gain_low > 0";

    [Theory]
    [InlineData(HasGain)]
    [InlineData("mae < champion.mae")]
    public async Task A_long_job_compares_with_the_champion_of_each_evaluation(string rule)
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(1);
        await job.SubmitAsync(WithChampion, rule);

        // The habits change, and then a release logs bad rows that still beat the first champion.
        await job.PlayAsync(bias: 8, target: 8);
        await job.PlayAsync(bias: 6, target: 8);
        Assert.Equal(8, await job.GetChampionBiasAsync());

        await job.World.Cluster.DeactivateAsync(job.World.Job(BiasJob.Name));
        await job.PlayAsync(bias: 6, target: 8);
        Assert.Equal(8, await job.GetChampionBiasAsync());

        // The old habits return.
        var last = await job.PlayAsync(bias: 2, target: 2);
        Assert.Equal(2, await job.GetChampionBiasAsync());
        Assert.Equal("fashion@2", $"{last.LastRound!.Result!.Comparison!.Version}");
        Assert.Equal([1], job.Packaged.Distinct());
    }

    [Fact]
    public async Task A_rollback_during_an_evaluation_prevents_its_promotion()
    {
        await using var job = await BiasJob.CreateAsync();
        var good = await job.RegisterAsync(bias: 8);
        await job.SetChampionAsync(await job.RegisterAsync(bias: 3));
        await job.SubmitAsync(WithChampion, HasGain);
        await job.TrainAsync(bias: 6);
        await job.FindRoundAsync();

        await job.SetChampionAsync(good);
        var stale = await job.EvaluateAsync(target: 8);
        var fresh = await job.PlayAsync(bias: 6, target: 8);

        Assert.Equal(3, stale.Evaluation!.Metrics["mae_gain"], precision: 2);
        Assert.Contains("has changed", stale.Promotion!.Reason);
        Assert.Equal(-2, fresh.Evaluation!.Metrics["mae_gain"], precision: 2);
        Assert.Equal(8, await job.GetChampionBiasAsync());
    }

    [Fact]
    public async Task A_job_promotes_nothing_between_a_rollback_and_its_resumption()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(1);
        await job.SubmitAsync(WithChampion, HasGain);
        await job.PlayAsync(bias: 6, target: 8);

        await job.SetChampionAsync(1);
        var suspended = await job.PlayAsync(bias: 7, target: 8);
        Assert.Equal(2, await job.GetChampionBiasAsync());
        Assert.Contains("suspended", suspended.Promotion!.Reason);

        await job.SetChampionAsync(1, resume: true);
        await job.PlayAsync(bias: 8, target: 8);
        Assert.Equal(8, await job.GetChampionBiasAsync());
    }

    [Fact]
    public async Task A_jobs_rule_adds_to_the_comparison_with_the_champion()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(1);
        await job.SubmitAsync("dataset: lines", "rmse < 9");

        await job.TrainAsync(bias: 5);
        var worse = await job.TrainAsync(bias: 3);

        Assert.Equal(5, await job.GetChampionBiasAsync());
        Assert.Contains("clearly worse", worse.Promotion!.Reason);
    }

    [Fact]
    public async Task A_version_number_stays_fixed()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SubmitAsync(OnDevices + "fashion@1", HasGain);

        await job.PlayAsync(bias: 8, target: 8);
        var second = await job.PlayAsync(bias: 6, target: 8);

        Assert.Equal(4, second.Evaluation!.Metrics["mae_gain"], precision: 2);
    }

    [Fact]
    public async Task A_champion_that_devices_cannot_score_is_not_replaced_and_the_job_says_why()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(1);
        await job.SubmitAsync(WithChampion, "mae < 1");
        await job.SetChampionAsync(await job.RegisterAsync(bias: 3, graph: 1));

        var blocked = await job.PlayAsync(bias: 8, target: 8);
        await job.SetChampionAsync(1, resume: true);
        var recovered = await job.PlayAsync(bias: 8, target: 8);

        Assert.False(blocked.Promotion!.Promoted);
        Assert.DoesNotContain("mae_gain", blocked.Evaluation!.Metrics.Keys);
        Assert.Contains(blocked.Notes!, note =>
            note.Contains("fashion@2 differs", StringComparison.Ordinal)
        );
        Assert.True(recovered.Promotion!.Promoted);
        Assert.DoesNotContain(recovered.Notes!, note =>
            note.Contains("differs", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Until_the_alias_exists_the_job_compares_with_its_start()
    {
        await using var job = await BiasJob.CreateAsync();
        await Assert.ThrowsAsync<NotFoundException>(() =>
            job.SubmitAsync(OnDevices + "fashion@champoin", HasGain)
        );
        await job.SubmitAsync(WithChampion, HasGain);

        var worse = await job.PlayAsync(bias: 1, target: 8);
        var better = await job.PlayAsync(bias: 8, target: 8);

        Assert.False(worse.Promotion!.Promoted);
        Assert.Contains(worse.Notes!, note =>
            note.Contains("no better than the job's start", StringComparison.Ordinal)
        );
        Assert.True(better.Promotion!.Promoted);
    }

    [Fact]
    public async Task Rules_on_a_central_dataset_score_the_current_champion_again()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(await job.RegisterAsync(bias: 1));
        await job.SubmitAsync("dataset: lines", "rmse < champion.rmse", rounds: 4);

        await job.TrainAsync(bias: 3);
        Assert.Equal(3, await job.GetChampionBiasAsync());

        await job.SetChampionAsync(await job.RegisterAsync(bias: 5));
        var rejected = await job.TrainAsync(bias: 4);
        Assert.Equal(5, await job.GetChampionBiasAsync());
        Assert.Equal(1, rejected.LastRound!.Result!.Compared!.Metrics["rmse"]);
        Assert.Equal(5, rejected.LastRound.Result.StartMetrics!["rmse"]);

        await job.TrainAsync(bias: 5);
        var ended = await job.TrainAsync(bias: 5.5f);
        Assert.Equal(5.5f, await job.GetChampionBiasAsync());
        Assert.Contains("still improving", ended.Notes![^1]);
    }

    [Fact]
    public async Task Devices_learn_which_jobs_trained_a_version()
    {
        await using var job = await BiasJob.CreateAsync();
        await job.SetChampionAsync(1);
        await job.SubmitAsync(WithChampion, HasGain, rounds: 1, name: "may");
        await job.FindRoundAsync("may");
        Assert.Equal([], await FindJobsAsync());

        await job.PlayAsync(bias: 6, target: 8, name: "may");
        await job.AddPackageAsync(version: 2);
        await job.SubmitAsync(WithChampion, HasGain, rounds: 1, name: "june");
        await job.PlayAsync(bias: 8, target: 8, name: "june");

        Assert.Equal(["june", "may"], await FindJobsAsync());

        async Task<IReadOnlyList<string>?> FindJobsAsync()
        {
            var alias = await new DevicePublications(job.World.Cluster.Grains).ResolveAsync(
                BiasJob.ModelName,
                "champion",
                GrainCluster.Cancel
            );
            return alias.ToModel(alias.Stable).TrainedBy;
        }
    }
}
