using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Tests aggregation rules other than the plain mean.</summary>
public sealed class RoundRulesTests
{
    private const int Devices = 10;
    private const int Elements = 20_000;

    private static readonly SafetensorsFile Start = new([
        SafetensorsTensor.Of("w", [Elements], new float[Elements]),
    ]);

    [Fact]
    public async Task With_the_median_a_malicious_device_cannot_move_the_weights()
    {
        await using var world = await RoundsWorld.StartAsync(2, Start, static spec =>
            spec with
            {
                Aggregation = new AggregationSpec { Rule = "median" },
            }
        );
        await world.OpenAsync(leaves: 2);
        // Devices 1 to 9 send their number; the last sends an outlier.
        for (var device = 1; device <= Devices; device++)
            Assert.True(
                (await SendAsync(world, device, device < Devices ? device : 1e5f)).Accepted
            );

        var sealing = await world.SealAsync();
        var result = await world.CombineAsync(sealing);

        Assert.All(sealing, static leaf => Assert.Null(leaf.Sum));
        Assert.All(Values(world, result), static value => Assert.Equal(5.5f, value));
    }

    [Fact]
    public async Task With_central_privacy_updates_are_clipped_and_the_weights_have_the_requested_noise()
    {
        const double Clip = 2;
        const double Noise = 0.5;
        await using var world = await RoundsWorld.StartAsync(1, Start, static spec =>
            spec with
            {
                Privacy = new PrivacySpec
                {
                    Epsilon = 100,
                    Noise = Noise,
                    Clip = Clip,
                },
            }
        );
        await world.OpenAsync(clip: Clip);
        // Each norm far exceeds the clip, whatever the example count.
        for (var device = 1; device <= Devices; device++)
            await SendAsync(world, device, 1, examples: device * 100);

        var result = await world.CombineAsync(await world.SealAsync());

        var values = Values(world, result).Select(static value => (double)value).ToArray();
        var mean = values.Average();
        var deviation = Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
        // 20,000 draws: their deviation, 0.1, is off by 0.0005; their mean, 0.014, by 0.0007.
        Assert.Equal(Noise * Clip / Devices, deviation, 0.005);
        Assert.Equal(Clip / Math.Sqrt(Elements), mean, 0.005);
        Assert.Equal(1, Assert.Single(result.Privacy!.Charges).Rounds);
        Assert.Empty(result.DeviceMetrics);
    }

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedavgm")]
    public async Task With_central_privacy_only_long_updates_are_clipped_and_the_denominator_is_the_cohort_size(
        string strategy
    )
    {
        const double Clip = 20;
        await using var world = await RoundsWorld.StartAsync(1, Start, spec =>
            spec with
            {
                Strategy = spec.Strategy with { Type = strategy },
                Privacy = new PrivacySpec
                {
                    Epsilon = 1000,
                    Noise = 0.1,
                    Clip = Clip,
                },
            }
        );
        await world.OpenAsync(clip: Clip);
        // Norms of 0, 14.1 and 141. The example counts must not matter.
        await SendAsync(world, 1, 0, examples: 1000);
        await SendAsync(world, 2, 0.1f, examples: 1);
        await SendAsync(world, 3, 1, examples: 50);

        var result = await world.CombineAsync(await world.SealAsync());

        // The noise has a deviation of 0.2, so the mean of 20,000 values is off by 0.0014.
        var expected = (0.1 + (Clip / Math.Sqrt(Elements))) / world.Spec.Cohort.Size;
        Assert.Equal(expected, Values(world, result).Average(), 0.008);
    }

    [Fact]
    public async Task A_round_that_would_exceed_the_privacy_budget_reveals_nothing()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start, static spec =>
            spec with
            {
                Privacy = new PrivacySpec { Epsilon = 0.5, Noise = 1 },
            }
        );
        await world.OpenAsync(clip: 0.1);
        for (var device = 1; device <= Devices; device++)
            await SendAsync(world, device, 1);
        var leaves = await world.SealAsync();

        world.Of<IRoundWork>(0).Combine(world.Ask(leaves));
        var (error, mayRetry) = await world.Script.FailedAsync(1);

        Assert.Contains("budget is exhausted", error);
        Assert.False(mayRetry);
    }

    [Fact]
    public async Task An_update_with_a_far_larger_norm_or_another_direction_than_the_last_round_is_rejected()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start, static spec =>
            spec with
            {
                Screening = new ScreeningSpec { OutlierFactor = 3, MinCosine = 0 },
            }
        );
        await world.OpenAsync();
        foreach (var device in (int[])[1, 2, 3])
            Assert.True((await SendAsync(world, device, device)).Accepted);
        var first = await world.CombineAsync(await world.SealAsync());
        var median = first.DeviceMetrics["update_norm_median"];
        Assert.Equal(2 * Math.Sqrt(Elements), median, 1e-6);

        await world.OpenAsync(from: first.Base, previous: world.Plan.Base, median: median);

        Assert.True((await SendAsync(world, 1, 5.9f)).Accepted);
        Assert.Equal(UpdateRefusals.Norm, (await SendAsync(world, 2, 6.1f)).Refusal);
        Assert.Equal(UpdateRefusals.Cosine, (await SendAsync(world, 3, -1)).Refusal);
    }

    [Fact]
    public async Task A_job_whose_weights_cannot_be_evaluated_is_rejected_before_its_first_round()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        var spec = world.Spec with
        {
            Evaluation = new FederatedEvaluationSpec { Dataset = KnownNetwork.Dataset },
        };

        var (error, mayRetry) = await FailToPrepareAsync(world, spec);

        Assert.Contains("evaluation.dataset", error);
        Assert.False(mayRetry);
    }

    [Fact]
    public async Task An_update_that_makes_the_model_worse_on_the_central_dataset_is_rejected()
    {
        // The bias is 2 and should be 3: the squared error is 1.
        var evaluator = new BiasEvaluator(right: 3);
        await using var world = await RoundsWorld.StartAsync(
            1,
            KnownNetwork.Weights,
            static spec =>
                spec with
                {
                    Evaluation = new FederatedEvaluationSpec { Dataset = KnownNetwork.Dataset },
                    Screening = new ScreeningSpec { MaxLossRatio = 2 },
                },
            evaluator: evaluator
        );
        await world.OpenAsync();

        Assert.Null(await RefusalAsync(device: 1, change: 0.5f));
        // (3 − 1.6)² is 1.96, (3 − 1.5)² is 2.25.
        Assert.Null(await RefusalAsync(device: 2, change: -0.4f));
        Assert.Equal(UpdateRefusals.Loss, await RefusalAsync(device: 3, change: -0.5f));
        // The weights themselves once, and each update.
        Assert.Equal(4, evaluator.Scored);

        async Task<string?> RefusalAsync(int device, float change) =>
            (
                await world.SendAsync(
                    device,
                    RoundsWorld.Write(KnownNetwork.Weights, _ => change, ("examples", "10"))
                )
            ).Refusal;
    }

    [Fact]
    public async Task A_device_whose_updates_are_rejected_round_after_round_is_quarantined()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        await world.Devices.RegisterManyAsync(
            [new byte[16], Enumerable.Repeat((byte)1, 16).ToArray()],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        for (var round = 1; round <= 3; round++)
        {
            await world.OpenAsync();
            Assert.Equal(DeviceStatus.Active, (await FindAsync(1)).Status);
            // A repeat adds no penalty.
            for (var i = 0; i < 2; i++)
                Assert.Equal(
                    UpdateRefusals.NotFinite,
                    (await SendAsync(world, 1, float.NaN)).Refusal
                );
            await SendAsync(world, 2, 1);
            world.Cluster.Time.Advance(TimeSpan.FromSeconds(1));
        }

        var (bad, good) = (await FindAsync(1), await FindAsync(2));
        Assert.Equal((DeviceStatus.Quarantined, 3), (bad.Status, bad.Refusals));
        Assert.Equal((DeviceStatus.Active, 0), (good.Status, good.Refusals));

        async Task<DeviceRow> FindAsync(long device) =>
            (await world.Devices.FindAsync(device, GrainCluster.Cancel))!;
    }

    [Fact]
    public async Task With_local_privacy_noisy_updates_are_not_clipped()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start, static spec =>
            spec with
            {
                Privacy = new PrivacySpec
                {
                    Type = PrivacyKind.Local,
                    Epsilon = 100,
                    Noise = 1,
                    Clip = 2,
                },
            }
        );
        await world.OpenAsync(clip: 2);
        // Each has a norm of 141, like noise on 20,000 values.
        for (var device = 1; device <= Devices; device++)
            Assert.True((await SendAsync(world, device, 1)).Accepted);

        var result = await world.CombineAsync(await world.SealAsync());

        Assert.All(Values(world, result), static value => Assert.Equal(1, value, 1e-6));
    }

    [Fact]
    public async Task A_job_whose_devices_would_add_no_noise_is_rejected_before_its_first_round()
    {
        await using var world = await RoundsWorld.StartAsync(1, Start);
        var spec = world.Spec with
        {
            Privacy = new PrivacySpec { Type = PrivacyKind.Local, Epsilon = 1 },
        };

        var (error, mayRetry) = await FailToPrepareAsync(world, spec);

        Assert.Contains("privacy.noise", error);
        Assert.False(mayRetry);
    }

    // A request is ignored while the world's own preparation is still ending, so it is repeated, as a job would.
    private static async Task<(string Error, bool MayRetry)> FailToPrepareAsync(
        RoundsWorld world,
        FederatedSpec spec
    )
    {
        var failed = world.Script.FailedAsync(0);
        while (!failed.IsCompleted)
        {
            world
                .Of<IRoundWork>(0)
                .Prepare(new PreparationSpec { Job = RoundsWorld.Job, Spec = spec });
            await Task.Delay(
                TimeSpan.FromMilliseconds(20),
                TimeProvider.System,
                GrainCluster.Cancel
            );
        }
        return await failed;
    }

    private static Task<UpdateResponse> SendAsync(
        RoundsWorld world,
        int device,
        float value,
        int examples = 10
    ) =>
        world.SendAsync(
            device,
            RoundsWorld.Write(Start, _ => value, ("examples", $"{examples}"), ("loss", "0.5"))
        );

    private static float[] Values(RoundsWorld world, CombinedRound result)
    {
        using var folder = new RoundFolder();
        File.WriteAllBytes(folder.File("base"), world.Files.Bytes(result.Base));
        return SafetensorsFile.Read(folder.File("base")).Get("w").AsSingles().ToArray();
    }
}
