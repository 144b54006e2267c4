using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Grains.Tests.Models;

/// <summary>Which version serves after registrations, rollbacks and traffic policies, under default settings.</summary>
public sealed class ServedVersionTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private const string Rule = "rmse < 9";
    private const double BaselineError = 10;

    private readonly string _model = shared.NewName();

    private static CancellationToken Cancel => GrainCluster.Cancel;

    private IModelGrain Model => shared.Cluster.Model(_model);

    private IModelTrafficGrain Traffic =>
        shared.Cluster.Grains.GetGrain<IModelTrafficGrain>(_model);

    [Theory]
    [InlineData("canary")]
    [InlineData("canary of another alias")]
    [InlineData("split")]
    [InlineData("latest")]
    [InlineData("alias")]
    [InlineData("bandit")]
    public async Task No_traffic_policy_serves_an_unapproved_version(string kind)
    {
        await RegisterAsync(1);
        await MoveAsync(1);
        await RegisterAsync(1);
        await RegisterAsync(1);
        await MoveAsync(2, "staging");
        var policy = kind switch
        {
            "canary" => new TrafficPolicy
            {
                Canary = new() { Version = "3", Steps = [1] },
            },
            "canary of another alias" => new()
            {
                Canary = new() { Version = "1", Alias = "staging" },
            },
            "bandit" => new() { Bandit = new() { Versions = ["1", "3"] } },
            _ => new()
            {
                Split =
                [
                    new() { Version = "champion", Weight = 1 },
                    new()
                    {
                        Version = kind switch
                        {
                            "split" => "3",
                            "alias" => "staging",
                            _ => kind,
                        },
                        Weight = 1,
                    },
                ],
            },
        };
        await SetAsync(policy);
        Assert.Contains(await ListRoutedAsync(), version => version != 1);

        await Model.SetReviewAsync(new() { IsRequired = true }, "root", Cancel);

        Assert.DoesNotContain(await ListRoutedAsync(), version => version != 1);
        await SetAsync(null);
        await Traffic.GetAsync(Cancel);
        var error = await Assert.ThrowsAsync<ConflictException>(() => SetAsync(policy));
        Assert.Contains("is not approved", error.Message);

        foreach (var version in new[] { 2, 3 })
        {
            await Model.ProposeAsync(version, "", "ann", Cancel);
            await Model.DecideAsync(version, isApproved: true, "", "bob", Cancel);
        }
        await SetAsync(policy);
        Assert.Contains(await ListRoutedAsync(), version => version != 1);
    }

    [Fact]
    public async Task A_canary_ends_when_its_version_comes_to_need_approval()
    {
        await RegisterAsync(1, Rule);
        await RegisterAsync(1);
        await SetAsync(new() { Canary = new() { Version = "2" } });
        var experiment = (await Traffic.GetAsync(Cancel)).Experiment;

        await Model.SetReviewAsync(new() { IsRequired = true }, "root", Cancel);
        await Traffic.ReportAsync(
            new()
            {
                Source = "a",
                Sequence = 1,
                Experiment = experiment,
            },
            Cancel
        );

        var canary = (await Traffic.GetAsync(Cancel)).Canary!;
        Assert.Equal(CanaryPhase.RolledBack, canary.Phase);
        Assert.Contains("is not approved", canary.Reason);
    }

    [Fact]
    public async Task A_rule_adds_to_the_comparison_with_the_champion()
    {
        await RegisterAsync(1, Rule);

        var worse = await RegisterAsync(4, Rule);

        Assert.Equal(1, await Model.ResolveAsync("", Cancel));
        Assert.Contains("clearly worse than version 1", worse.Promotion!.Reason);
        await RegisterAsync(1.05, Rule);
        Assert.Equal(3, await Model.ResolveAsync("", Cancel));
    }

    [Theory]
    [InlineData(BaselineError, null)]
    [InlineData(4, null)]
    [InlineData(4, Rule)]
    [InlineData(1, "rmse < 0.5")]
    public async Task Without_a_champion_a_rejected_version_is_the_latest_but_does_not_serve(
        double error,
        string? rule
    )
    {
        await RegisterAsync(1);
        await RegisterAsync(1.05);
        Assert.Empty((await Model.GetAsync(Cancel))!.Aliases);

        await RegisterAsync(error, rule);
        await RegisterAsync(error, rule);

        Assert.Equal(2, await Model.ResolveAsync("", Cancel));
        Assert.Equal(4, await Model.ResolveAsync("latest", Cancel));
        await RegisterAsync(1);
        Assert.Equal(5, await Model.ResolveAsync("", Cancel));
    }

    [Fact]
    public async Task A_rollback_suspends_promotions_until_a_person_serves_the_undone_version_or_a_newer_one()
    {
        for (var version = 1; version <= 3; version++)
            await RegisterAsync(1, Rule);
        await MoveAsync(1);
        await MoveAsync(2);
        await shared.Cluster.DeactivateAsync(Model);

        var suspended = await RegisterAsync(0.5, Rule);

        Assert.Equal(2, await Model.ResolveAsync("", Cancel));
        Assert.Contains(
            $"oml model alias {_model} champion 2 --resume",
            suspended.Promotion!.Reason
        );
        await MoveAsync(4);
        await RegisterAsync(0.5, Rule);
        Assert.Equal(5, await Model.ResolveAsync("", Cancel));
    }

    private Task<ModelVersionSnapshot> RegisterAsync(double error, string? rule = null) =>
        Model.RegisterVersionAsync(
            TestModels.Registration($"{Guid.NewGuid():N}") with
            {
                PromotionRules = rule is null ? [] : [rule],
                Evaluations =
                [
                    new Evaluation
                    {
                        Split = "test",
                        Examples = 200,
                        Metrics = new Dictionary<string, double> { ["rmse"] = error },
                        Baseline = new Dictionary<string, double> { ["rmse"] = BaselineError },
                        BeatsBaseline = new Dictionary<string, bool>
                        {
                            ["y"] = error < BaselineError,
                        },
                    },
                ],
            },
            Cancel
        );

    private Task<ModelSnapshot> MoveAsync(int version, string alias = "champion") =>
        Model.MoveAliasAsync(
            new()
            {
                CommandId = $"{Guid.NewGuid():N}",
                Alias = alias,
                Version = version,
            },
            Cancel
        );

    private Task<ServingPolicySnapshot> SetAsync(TrafficPolicy? traffic) =>
        shared
            .Cluster.Grains.GetGrain<IModelServingGrain>(_model)
            .SetAsync(
                new()
                {
                    CommandId = $"{Guid.NewGuid():N}",
                    Policy = new() { Traffic = traffic },
                },
                Cancel
            );

    private async Task<IReadOnlyList<int>> ListRoutedAsync() =>
        TrafficPlan
            .Create((await Model.GetAsync(Cancel))!, await Traffic.GetRoutingAsync(Cancel))!
            .Versions;
}
