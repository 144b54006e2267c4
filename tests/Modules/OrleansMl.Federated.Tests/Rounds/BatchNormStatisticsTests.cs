using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Tests.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds;

public sealed class BatchNormStatisticsTests
{
    private static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("norm.weight", [1], true),
        new ParameterSpec("norm.running_mean", [1], true),
        new ParameterSpec("norm.running_var", [1], true),
    ]);

    [Theory]
    [InlineData("fedavgm")]
    [InlineData("fedadam")]
    [InlineData("scaffold")]
    public void Statistics_are_averaged_while_weights_follow_the_server_optimizer(string strategy)
    {
        using var world = Start(strategy);
        using var plain = new RoundWorld(
            RoundWorld.Strategy(strategy, null, ("learning_rate", 3)),
            [1, 2, 8],
            Layout
        );
        Sent[] updates =
        [
            new([1, 10, -1], Control: [0, 0, 0]),
            new([2, 30, -5], Control: [0, 0, 0]),
        ];

        Assert.Equal([plain.Run(updates)[0], 22, 5], world.Run(updates));
        Assert.Equal([plain.Run(updates)[0], 42, 2], world.Run(updates));
    }

    [Fact]
    public void A_variance_stays_positive_when_an_update_overshoots()
    {
        using var world = Start("fedavg");

        Assert.Equal([1, -7, 4], world.Run(new Sent([0, -9, -9])));
    }

    [Fact]
    public void Privacy_noise_does_not_reach_frozen_statistics()
    {
        using var world = Start("fedavg", isPrivate: true);

        Assert.Equal([4, 2, 8], world.Run(new Sent([1, 1, 1])));
    }

    [Fact]
    public void All_clusters_start_with_the_same_statistics()
    {
        using var world = Start("fedavg");
        var path = $"{world.Base}.clusters";

        ClusterStarts.Write(
            world.Base,
            Layout,
            clusters: 2,
            seed: 1,
            path,
            BatchNormStatistics.Find(Layout, clusters: 2, package: null, areFrozen: false)
        );

        var file = SafetensorsFile.Read(path);
        Assert.NotEqual(1, file.Get("cluster/1/norm.weight").AsSingles()[0]);
        Assert.Equal(2, file.Get("norm.running_mean").AsSingles()[0]);
        Assert.Equal(8, file.Get("cluster/1/norm.running_var").AsSingles()[0]);
    }

    [Theory]
    [InlineData("", "strategy: { type: fedadam }", null)]
    [InlineData("", "strategy: { type: fednova }", true)]
    [InlineData("", "privacy: { type: central, epsilon: 8 }", true)]
    [InlineData("", "secure: { enabled: true, ring_bits: 64 }", true)]
    [InlineData(", freeze_statistics: false", "secure: { enabled: true, ring_bits: 64 }", false)]
    public void Jobs_that_would_distort_statistics_freeze_them_by_default(
        string model,
        string setting,
        bool? expected
    )
    {
        var document = FederatedDocument.Parse(
            $"name: job\nmodel: {{ start: net{model} }}\nstop: {{ rounds: 1 }}\n{setting}"
        );

        Assert.Equal(
            expected,
            StatisticsRules.Apply(document.Resolve(null, null, "")).FreezeStatistics
        );
    }

    private static RoundWorld Start(string strategy, bool isPrivate = false) =>
        new(RoundWorld.Strategy(strategy, null, ("learning_rate", 3)), [1, 2, 8], Layout)
        {
            Statistics = BatchNormStatistics.Find(
                Layout,
                clusters: 1,
                package: null,
                areFrozen: isPrivate
            ),
            IsNoisy = isPrivate,
        };
}
