using OrleansMl.Client.Federated;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts.Federated;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>What a federated job does when it names no strategy.</summary>
[Collection(nameof(ParcelsSilo))]
public sealed class FederatedDefaultsTests(ParcelsSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    // With a training graph, a job from this linear version would get newton.
    [InlineData("from-version", "start: late@1, graph: false")]
    [InlineData(
        "from-config",
        $"config: '{{ model: from-config, {ParcelsSilo.ParcelTask}, trainer: {{ max_steps: 1 }} }}'"
    )]
    public async Task Devices_with_their_own_training_code_or_the_dense_trainer_take_part_in_a_job_that_names_no_strategy(
        string job,
        string start
    )
    {
        await silo.TrainParcelsAsync();
        await silo.Client.Federated.SubmitAsync(
            $$"""
            name: {{job}}
            model: { {{start}}, register_as: {{job}} }
            cohort: { size: 3, overprovision: 1 }
            stop: { rounds: 1 }
            """,
            Token
        );
        var parcels = Parcel.Draw(new Random(4), 30);
        var dense = new ManagedTraining(
            new ExampleSet(
                parcels.SelectMany(parcel => new float[] { parcel.Km, parcel.Grams }).ToArray(),
                width: 2,
                parcels.Select(parcel => parcel.IsLate ? 1 : 0).ToArray()
            )
        );

        await Task.WhenAll(
            TakePartAsync(await OpenAsync(job), job, round: 1, dense.TrainAsync),
            TakePartAsync(await OpenAsync(job), job, round: 1, TrainWithOwnCode),
            TakePartAsync(await OpenAsync(job), job, round: 1, TrainWithOwnCode)
        );

        var round = Assert.Single(await EndAsync(job));
        Assert.Equal((RoundPhase.Done, 3, 3), (round.Phase, round.Accepted, round.Result!.Updates));
        Assert.Equal(3, round.Steps[RoundSteps.Shares]);
        Assert.True(round.Result.UpdateNorm > 0);

        static Task<LocalUpdate> TrainWithOwnCode(LocalTask task, CancellationToken cancellation)
        {
            task.Weights.Values[0] += 0.125f;
            return Task.FromResult(new LocalUpdate { Examples = 10 });
        }
    }

    private Task<DeviceSession> OpenAsync(string job) =>
        silo.Client.Federated.OpenDeviceAsync(
            new() { Job = job, LongPollTimeout = TimeSpan.Zero },
            Token
        );

    private async Task TakePartAsync(
        DeviceSession device,
        string job,
        int round,
        LocalTraining training
    )
    {
        await UntilAsync(job, now => now.Round == round && now.RoundDeadline is not null);

        // The round is open, but the gateway may not have heard of it yet.
        var outcome = await ParcelsSilo.UntilAsync(
            () => device.TakePartAsync(training, Token),
            outcome => outcome.Job is not null
        );
        Assert.True(outcome.Round == round, $"{outcome}");
    }

    private async Task<IReadOnlyList<RoundRecord>> EndAsync(string job)
    {
        await UntilAsync(job, now => now.Phase is FederatedJobPhase.Succeeded);
        return await silo.Client.Federated.GetRoundsAsync(job, cancellationToken: Token);
    }

    private async Task UntilAsync(string job, Func<FederatedJobSnapshot, bool> holds)
    {
        var found = await ParcelsSilo.UntilAsync(
            () => silo.Client.Federated.GetAsync(job, Token),
            now => holds(now) || now.EndedAt is not null
        );
        Assert.True(holds(found), $"{job} is {found.Phase}: {found.Error}");
    }
}
