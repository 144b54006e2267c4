using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>What failed rounds and concurrent jobs cost of the privacy budgets of jobs and devices.</summary>
public sealed class PrivacyBudgetTests
{
    // With noise 1, a round costs a device ρ = 0.5. That is an epsilon of 5.3, and two rounds cost 7.8.
    private const double RoundRho = 0.5;
    private const double OneRoundOnly = 6;

    [Theory]
    [InlineData(PrivacyKind.Central, CohortSelection.Sample, 0, 0, 0)]
    [InlineData(PrivacyKind.Central, CohortSelection.Poisson, 0, 0, 0)]
    [InlineData(PrivacyKind.Local, CohortSelection.Arrival, 1, RoundRho, 0)]
    [InlineData(PrivacyKind.Local, CohortSelection.Sample, 1, RoundRho, RoundRho)]
    public async Task A_failed_round_is_charged_unless_it_cannot_have_revealed_anything(
        PrivacyKind type,
        CohortSelection selection,
        int chargedRounds,
        double senderRho,
        double silentRho
    )
    {
        await using var world = await StartAsync();
        var spec = Job(
            "phones",
            type,
            selection,
            deviceEpsilon: selection is CohortSelection.Arrival ? 0 : 100
        );
        await world.SubmitAsync(
            spec with
            {
                Cohort = spec.Cohort with { Deadline = TimeSpan.FromMinutes(5) },
                Stop = spec.Stop with { FailedRounds = 1, FailWithoutDevices = true },
            }
        );

        await world.PlayAsync("phones", rounds: 1, devices: 1);
        var job = await world.WaitAsync("phones", FederatedJobPhase.Failed);

        Assert.Equal(chargedRounds, job.Privacy?.Charges.Sum(charge => charge.Rounds) ?? 0);
        Assert.Equal(
            chargedRounds > 0,
            FederatedNotes
                .DescribeFailedRounds(job)
                ?.Contains("used privacy budget", StringComparison.Ordinal)
                is true
        );
        await world.UntilAsync(async () =>
            (await RhoAsync(world, 1), await RhoAsync(world, 2)) == (senderRho, silentRho)
        );
    }

    [Fact]
    public async Task A_job_whose_failed_round_uses_the_rest_of_the_budget_registers_its_weights()
    {
        await using var world = await StartAsync();
        var spec = Job("phones", PrivacyKind.Local, CohortSelection.Sample, deviceEpsilon: 0);
        await world.SubmitAsync(
            spec with
            {
                Cohort = spec.Cohort with { Deadline = TimeSpan.FromMinutes(5) },
                Privacy = spec.Privacy! with { Epsilon = 8 },
            }
        );

        await world.PlayAsync("phones", rounds: 1);
        var job = await world.WaitAsync("phones", FederatedJobPhase.Failed);

        Assert.Equal((2, 1), (job.Round, job.SucceededRounds));
        Assert.InRange(job.Privacy!.Epsilon, 7, 8);
        await world.UntilAsync(async () =>
            (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Version is not null
        );
    }

    [Fact]
    public async Task A_device_with_budget_for_one_round_is_sampled_by_one_job_at_a_time()
    {
        await using var world = await StartAsync();
        await world.SubmitAsync(
            Job("first", PrivacyKind.Central, CohortSelection.Sample, OneRoundOnly)
        );
        await world.FindRoundAsync("first");

        await world.SubmitAsync(
            Job("second", PrivacyKind.Central, CohortSelection.Sample, OneRoundOnly)
        );
        var waiting = await world.WaitAsync("second", job =>
            job.Round > 0 || job.Error is not null
        );
        Assert.Equal(0, waiting.Round);

        // Cancelling refunds the reservations, so the waiting job gets the devices.
        await world.Job("first").CancelAsync(GrainCluster.Cancel);
        await world.PlayAsync("second", rounds: 1);
        await world.WaitAsync("second", job => job is { SucceededRounds: 1, Error: not null });
        Assert.Equal(RoundRho, await RhoAsync(world, 1));
    }

    [Fact]
    public async Task A_reservation_whose_round_did_not_open_does_not_block_the_next_attempt()
    {
        await using var world = await StartAsync();
        world.Faults.Arm(1, after: true, only: "registry reserves");

        await world.SubmitAsync(
            Job("phones", PrivacyKind.Central, CohortSelection.Sample, OneRoundOnly)
        );
        var offer = await world.FindRoundAsync("phones");

        Assert.True(world.Faults.Struck);
        Assert.Equal(3, DeviceNumbers.Unpack(offer.Members.Span).Length);
        Assert.Equal(RoundRho, await RhoAsync(world, 1));
    }

    [Fact]
    public async Task The_submitter_of_a_job_cannot_approve_its_proposal()
    {
        await using var world = await JobWorld.StartAsync();
        await Grains.Tests.Training.TestRuns.ImportAsync(world.Cluster);
        var model = world.Cluster.Model("fashion");
        await model.SetReviewAsync(
            new ReviewRules { IsRequired = true },
            "root",
            GrainCluster.Cancel
        );
        await world.SubmitAsync(
            JobWorld.Spec("phones") with
            {
                SubmittedBy = "ann",
                Evaluation = new() { Dataset = new("fashion", 1) },
                Promotion = new PromotionSpec { Alias = "champion", When = ["accuracy > 0"] },
            }
        );
        await world.PlayAsync("phones", rounds: 2);
        var version = (await world.WaitAsync("phones", FederatedJobPhase.Succeeded))
            .Version!
            .Value
            .Version;

        await Assert.ThrowsAsync<ConflictException>(() =>
            model.DecideAsync(version, isApproved: true, "", "ann", GrainCluster.Cancel)
        );
        await model.DecideAsync(version, isApproved: true, "", "bob", GrainCluster.Cancel);
    }

    private static async Task<JobWorld> StartAsync()
    {
        var world = await JobWorld.StartAsync();
        await world.Devices.RegisterManyAsync(
            [.. Enumerable.Range(1, 3).Select(i => (ReadOnlyMemory<byte>)new[] { (byte)i })],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        return world;
    }

    private static FederatedSpec Job(
        string name,
        PrivacyKind type,
        CohortSelection selection,
        double deviceEpsilon
    ) =>
        JobWorld.Spec(name, spec =>
            spec with
            {
                Seed = 1,
                Cohort = spec.Cohort with
                {
                    Selection = selection,
                    Rate = selection is CohortSelection.Poisson ? 0.999 : 0,
                    Overprovision = 1,
                },
                Stop = new StoppingSpec { Rounds = 5 },
                Privacy = new()
                {
                    Type = type,
                    Epsilon = 100,
                    Delta = 1e-5,
                    Noise = 1,
                    DeviceEpsilon = deviceEpsilon,
                },
            }
        );

    private static async Task<double> RhoAsync(JobWorld world, long device) =>
        (await world.Devices.FindAsync(device, GrainCluster.Cancel))!.PrivacyRho;
}
