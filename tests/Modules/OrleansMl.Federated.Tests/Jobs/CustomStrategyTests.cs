using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Extensibility;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class CustomStrategyTests
{
    [Fact]
    public async Task Custom_momentum_gives_the_same_weights_as_the_built_in_strategy()
    {
        var builtIn = await TrainAsync("type: fedavgm, momentum: 0.5");
        var custom = await TrainAsync("type: custom, name: momentum, parameters: { beta: 0.5 }");

        Assert.Equal(builtIn.Base, custom.Base);
        Assert.Equal(1, custom.Spec.Strategy.Parameters["rate"]);
    }

    [Fact]
    public async Task Unknown_names_and_invalid_parameters_are_rejected_at_submission()
    {
        await using var world = await StartAsync();

        await RejectsAsync("type: custom", "name");
        await RejectsAsync("type: custom, name: other", "'other' is not registered on silo-0");
        await RejectsAsync(
            "type: custom, name: momentum, parameters: { bta: 1 }",
            "did you mean 'beta'?"
        );
        await RejectsAsync("type: custom, name: momentum, parameters: { beta: 1 }", "below 1");

        async Task RejectsAsync(string strategy, string expected) =>
            Assert.Contains(
                expected,
                (
                    await Assert.ThrowsAsync<InvalidInputException>(() =>
                        PlanAsync(world, strategy)
                    )
                ).Message
            );
    }

    private static Task<JobWorld> StartAsync() =>
        JobWorld.StartAsync(realWork: true, start: KnownNetwork.Weights, configure: services =>
            services.AddCustomStrategy<Momentum>("momentum")
        );

    private static async Task<FederatedJobSnapshot> TrainAsync(string strategy)
    {
        await using var world = await StartAsync();
        var resolved = await PlanAsync(world, strategy);

        await world.SubmitAsync(
            JobWorld.Spec("phones", spec => spec with { Strategy = resolved.Strategy })
        );
        await world.PlayAsync("phones", rounds: 2);
        return await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
    }

    private static Task<FederatedSpec> PlanAsync(JobWorld world, string strategy) =>
        world
            .Cluster.Inner.Silos[0]
            .ServiceProvider.GetRequiredService<FederatedSubmission>()
            .PlanAsync(
                $$"""{ name: phones, model: { start: fashion@1 }, cohort: { size: 3 }, secure: { enabled: false }, stop: { rounds: 2 }, strategy: { {{strategy}} } }""",
                known: null,
                _ => { },
                "ada",
                GrainCluster.Cancel
            );

    private sealed class Momentum : IFederatedStrategy
    {
        public IReadOnlyDictionary<string, double> Defaults =>
            new Dictionary<string, double> { ["beta"] = 0.9, ["rate"] = 1 };

        public int StateCount => 2;

        public void Validate(IReadOnlyDictionary<string, double> parameters)
        {
            if (parameters["beta"] >= 1)
                throw new InvalidInputException("beta must be below 1.");
        }

        public void Apply(WeightSlice slice)
        {
            slice.State(0).Fill(slice.Round);
            var velocity = slice.State(1);
            for (var i = 0; i < velocity.Length; i++)
            {
                velocity[i] = (slice.Parameters["beta"] * velocity[i]) + slice.Delta[i];
                slice.Weights[i] = (float)(
                    slice.Weights[i] + (slice.Parameters["rate"] * velocity[i])
                );
            }
        }
    }
}
