using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Federated.Tests.Secure;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Jobs whose devices mask their updates.</summary>
public sealed class SecureJobTests
{
    private const int Devices = 6;

    // A level is 2^-15, so a value is off by 2^-16 at most.
    private const double Rounding = 1.0 / 65_536 + 1e-6;

    [Fact]
    public async Task Masked_updates_end_in_the_same_mean_as_plain_ones_and_leave_no_messages()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await world.SubmitAsync(Spec("phones", rounds: 2));
        double[] expected = [1, 2];
        for (var round = 1; round <= 2; round++)
        {
            using var fleet = await OpenAsync(world, "phones", after: round - 1);
            await fleet.SendAllAsync();
            Average(expected, fleet.Devices);
        }

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal((2, Devices), (done.Round, done.Accepted));
        Assert.Equal("fashion@2", done.Version.ToString());
        Assert.Equal(expected, Weights(world, done), Near(2 * Rounding));
        Assert.NotEmpty(world.Messages.Written);
        Assert.Equal(0, world.Messages.Count);
    }

    [Theory]
    [InlineData(SecureStep.Keys)]
    [InlineData(SecureStep.Shares)]
    [InlineData(SecureStep.Update)]
    [InlineData(SecureStep.Unmask)]
    public async Task A_device_dropping_out_at_any_step_leaves_the_mean_of_the_received_updates(
        SecureStep gone
    )
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await world.SubmitAsync(Spec("phones"));
        using var fleet = await OpenAsync(world, "phones");
        double[] expected = [1, 2];
        foreach (var step in fleet.Steps)
        {
            if (step == gone)
                fleet.Vanish(1);
            await fleet.SendAsync(step);
            if (step is SecureStep.Update)
                Average(expected, fleet.Devices);
        }

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(gone is SecureStep.Unmask ? Devices : Devices - 1, done.LastRound!.Accepted);
        Assert.Equal(
            [
                Left(RoundSteps.Keys, SecureStep.Keys),
                Left(RoundSteps.Shares, SecureStep.Shares),
                Left(RoundSteps.Update, SecureStep.Update),
            ],
            done.LastRound.Steps.Where(step =>
                step.Key is RoundSteps.Keys or RoundSteps.Shares or RoundSteps.Update
            )
        );
        // The last step ends as soon as enough helped.
        Assert.InRange(done.LastRound.Steps[RoundSteps.Unmask], 1, Devices);
        Assert.Equal(expected, Weights(world, done), Near(Rounding));

        KeyValuePair<string, int> Left(string name, SecureStep step) =>
            new(name, step < gone ? Devices : Devices - 1);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_masked_update_of_a_forgotten_device_is_not_summed_and_no_sum_below_the_quorum_is_unmasked(
        int forgotten
    )
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await EnrolAsync(world);
        await world.SubmitAsync(Spec("phones"));
        using var fleet = await OpenAsync(world, "phones");
        await fleet.SendAsync(SecureStep.Keys);
        await fleet.SendAsync(SecureStep.Shares);
        await fleet.PrepareAsync(SecureStep.Update);

        for (var device = Devices; device > 0; device--)
        {
            Assert.True((await fleet.Devices[device - 1].SendAsync(SecureStep.Update)).Accepted);
            if (device > Devices - forgotten)
                Assert.Null(await world.Devices.ForgetAsync(device, GrainCluster.Cancel));
        }
        fleet.Vanish(forgotten);

        if (forgotten > 1)
        {
            var error = await Assert.ThrowsAsync<ConflictException>(() =>
                fleet.PrepareAsync(SecureStep.Unmask)
            );
            Assert.Contains("No updates were revealed", error.Message);
            return;
        }

        await fleet.SendAsync(SecureStep.Unmask);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        double[] expected = [1, 2];
        Average(expected, fleet.Devices);
        Assert.Equal(expected, Weights(world, done), Near(Rounding));
        Assert.Equal([1, 2, 3, 4, 5], world.Ledger.Of("phones", 1).Select(update => update.Device));
    }

    [Fact]
    public async Task Forgetting_a_device_warns_once_its_masked_update_is_being_unmasked()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await EnrolAsync(world);
        await world.SubmitAsync(Spec("phones"));
        using var fleet = await OpenAsync(world, "phones");
        foreach (var step in fleet.Steps.SkipLast(1))
            await fleet.SendAsync(step);
        await fleet.PrepareAsync(SecureStep.Unmask);

        Assert.Contains(
            "cannot be withdrawn",
            await world.Devices.ForgetAsync(Devices, GrainCluster.Cancel)
        );

        await Task.WhenAll(fleet.Devices.Select(device => device.SendAsync(SecureStep.Unmask)));
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        Assert.Equal(Devices, done.Accepted);
        await world.UntilAsync(() =>
            Task.FromResult(world.Ledger.Of("phones", 1).Count == Devices - 1)
        );
    }

    [Fact]
    public async Task The_plain_update_of_a_forgotten_device_leaves_the_running_sum()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await EnrolAsync(world);
        var weights = new List<double[]>();
        foreach (var job in (string[])["without", "withdrawn"])
        {
            await world.SubmitAsync(Spec(job) with { Secure = null });
            var round = (await world.FindRoundAsync(job)).Round;
            if (job is "withdrawn")
            {
                Assert.True((await world.SendAsync(round, Devices)).Accepted);
                Assert.Null(await world.Devices.ForgetAsync(Devices, GrainCluster.Cancel));
            }

            for (var device = 1; device < Devices; device++)
                await world.SendAsync(round, device);
            weights.Add(Weights(world, await world.WaitAsync(job, FederatedJobPhase.Succeeded)));
        }

        Assert.Equal(weights[0], weights[1]);
    }

    [Fact]
    public async Task With_too_few_devices_the_round_fails_with_the_reason_and_the_next_opens()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await world.SubmitAsync(Spec("phones"));
        using var fleet = await OpenAsync(world, "phones");
        await fleet.SendAsync(SecureStep.Keys);
        await fleet.SendAsync(SecureStep.Shares);
        fleet.Vanish(2);
        await fleet.SendAsync(SecureStep.Update);
        var rejected = await Assert.ThrowsAsync<ConflictException>(() =>
            fleet.PrepareAsync(SecureStep.Unmask)
        );
        using var next = await OpenAsync(world, "phones", after: 1);
        await next.SendAllAsync();

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        var first = (await world.Job("phones").GetHistoryAsync(1, 1, GrainCluster.Cancel))[0];
        Assert.Equal((RoundPhase.Failed, 0), (first.Phase, first.Accepted));
        Assert.Equal(
            (Devices, Devices - 2, 0),
            (
                first.Steps[RoundSteps.Shares],
                first.Steps[RoundSteps.Update],
                first.Steps[RoundSteps.Unmask]
            )
        );
        Assert.Contains("only 4 of the 5 required updates", first.Error);
        Assert.Contains("No updates were revealed", first.Error);
        Assert.NotEmpty(rejected.Message);
        // No secret share was revealed.
        Assert.DoesNotContain(world.Messages.Written, message =>
            message.Round == 1 && message.Step == (int)SecureStep.Unmask
        );
        double[] expected = [1, 2];
        Average(expected, next.Devices);
        Assert.Equal(expected, Weights(world, done), Near(Rounding));
    }

    [Fact]
    public async Task A_sum_of_fewer_updates_than_the_quorum_is_never_unmasked()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await world.SubmitAsync(Spec("phones", change: secure => secure with { Threshold = 0.6 }));
        using var fleet = await OpenAsync(world, "phones");
        await fleet.SendAsync(SecureStep.Keys);
        await fleet.SendAsync(SecureStep.Shares);
        fleet.Vanish(2);
        await fleet.SendAsync(SecureStep.Update);

        var released = await Assert.ThrowsAsync<ConflictException>(() =>
            fleet.PrepareAsync(SecureStep.Unmask)
        );

        await world.FindRoundAsync("phones", after: 1);
        var first = (await world.Job("phones").GetHistoryAsync(1, 1, GrainCluster.Cancel))[0];
        Assert.Contains("only 4 of the 5 required updates", released.Message);
        Assert.Contains("secure: { enabled: false }", first.Error);
        Assert.Equal(0, first.Steps[RoundSteps.Unmask]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_weights_are_unchanged_if_the_end_of_each_step_fails_and_the_leaf_dies_after_it(
        bool after
    )
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        var expected = await RunAsync("undisturbed", _ => Task.CompletedTask);
        var struck = 0;
        world.Faults.Arm(1, after, "end of step");

        var weights = await RunAsync("disturbed", async fleet =>
        {
            await world.Cluster.DeactivateAsync(fleet.Leaf);
            struck += world.Faults.Struck ? 1 : 0;
            world.Faults.Arm(1, after, "end of step");
        });

        Assert.Equal(expected, weights);
        Assert.InRange(struck, 1, 4);

        async Task<ArtifactId?> RunAsync(string job, Func<MaskingFleet, Task> afterStep)
        {
            await world.SubmitAsync(Spec(job));
            using var fleet = await OpenAsync(world, job);
            foreach (var step in fleet.Steps)
            {
                await fleet.SendAsync(step);
                await afterStep(fleet);
            }
            return (await world.WaitAsync(job, FederatedJobPhase.Succeeded)).Base;
        }
    }

    [Fact]
    public async Task In_the_active_mode_false_signatures_are_rejected_and_the_others_continue()
    {
        using var authority = new Authority();
        using var anonymous = new Authority();
        await using var world = await JobWorld.StartAsync(realWork: true, configure: services =>
            services.Configure<FederatedOptions>(options =>
                options.DeviceAuthority = Convert.ToHexString(authority.PublicKey)
            )
        );
        await world.SubmitAsync(
            Spec("phones", change: secure => secure with { Mode = SecureMode.Active })
        );
        using var fleet = await OpenAsync(world, "phones", identity: device =>
            (device == Devices ? anonymous : authority).Certify(device)
        );
        Assert.Contains(SecureStep.Consistency, fleet.Steps);
        var liar = fleet.Devices[^1];
        await liar.PrepareAsync(SecureStep.Keys);

        var answer = await liar.SendAsync(SecureStep.Keys);
        fleet.Vanish(1);
        await fleet.SendAllAsync();
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(UpdateRefusals.Format, answer.Refusal);
        Assert.Contains("signature is invalid", answer.Error);
        double[] expected = [1, 2];
        Average(expected, fleet.Devices);
        Assert.Equal(expected, Weights(world, done), Near(Rounding));
    }

    [Fact]
    public async Task With_central_privacy_the_devices_add_the_noise_together()
    {
        const int Elements = 20_000;
        const double Clip = 2;
        const double Noise = 0.5;
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: new SafetensorsFile(
                [SafetensorsTensor.Of("w", [Elements], new float[Elements])],
                new Dictionary<string, string>()
            )
        );
        await world.SubmitAsync(
            Spec("phones") with
            {
                Privacy = new PrivacySpec
                {
                    Epsilon = 100,
                    Noise = Noise,
                    Clip = Clip,
                },
            }
        );
        using var fleet = await OpenAsync(world, "phones");
        await fleet.SendAllAsync();

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.All(fleet.Devices, device => Assert.Equal(1, device.Weight));
        var noise = Weights(world, done)
            .Select((value, i) => value - fleet.Devices.Average(device => device.Change[i]))
            .ToArray();
        // A quorum of 5 supplies the full noise, so 6 supply √(6/5) times as much. 20,000 samples estimate it to 0.5%.
        var expected = Noise * Clip * Math.Sqrt(6.0 / 5) / Devices;
        var deviation = Math.Sqrt(noise.Average(value => value * value));
        Assert.InRange(deviation, 0.97 * expected, 1.03 * expected);
        Assert.Equal(1, Assert.Single(done.Privacy!.Charges).Rounds);
    }

    internal static FederatedSpec Spec(
        string name,
        int rounds = 1,
        Func<SecureSpec, SecureSpec>? change = null
    ) =>
        JobWorld.Spec(name, spec =>
            spec with
            {
                Cohort = spec.Cohort with
                {
                    Size = Devices,
                    Quorum = Devices - 1,
                    Overprovision = 1,
                    Deadline = TimeSpan.FromMinutes(14),
                },
                Work = spec.Work with { MaxExamples = 1_000 },
                Secure = (change ?? (static secure => secure))(
                    new SecureSpec { StepTime = TimeSpan.FromMinutes(2) }
                ),
                Stop = spec.Stop with { Rounds = rounds },
            }
        );

    internal static async Task<MaskingFleet> OpenAsync(
        JobWorld world,
        string job,
        int after = 0,
        Func<long, IDeviceIdentity>? identity = null
    ) => new(world, (await world.FindRoundAsync(job, after)).Round, Devices, identity);

    private static async Task EnrolAsync(JobWorld world) =>
        await world.Devices.RegisterManyAsync(
            [
                .. Enumerable
                    .Range(1, Devices)
                    .Select(i => (ReadOnlyMemory<byte>)BitConverter.GetBytes(i)),
            ],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );

    private static double[] Weights(JobWorld world, FederatedJobSnapshot job)
    {
        using var folder = new RoundFolder();
        File.WriteAllBytes(folder.File("weights"), world.Files.Bytes(job.Base!.Value));
        return
        [
            .. SafetensorsFile
                .Read(folder.File("weights"))
                .Tensors[0]
                .AsSingles()
                .ToArray()
                .Select(value => (double)value),
        ];
    }

    /// <summary>Federated averaging in plain arithmetic.</summary>
    private static void Average(double[] weights, IReadOnlyList<MaskingDevice> devices)
    {
        var all = devices.Sum(device => device.Weight);
        for (var i = 0; i < weights.Length; i++)
            weights[i] += devices.Sum(device => device.Weight * (double)device.Change[i]) / all;
    }

    private static Func<double, double, bool> Near(double distance) =>
        (one, other) => Math.Abs(one - other) < distance;
}
