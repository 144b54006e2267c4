using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Grains.Tests.Serving;

public sealed class ModelServingGrainTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private string _model = "";

    [Fact]
    public async Task A_policy_counts_its_revisions_and_a_repeated_command_returns_the_first_response()
    {
        var cluster = shared.Cluster;
        var serving = await ServedAsync(cluster);

        Assert.Equal(0, (await serving.GetAsync(GrainCluster.Cancel)).Revision);
        var first = await serving.SetAsync(Change("p1"), GrainCluster.Cancel);
        await serving.SetAsync(Change("p2"), GrainCluster.Cancel);
        var again = await serving.SetAsync(Change("p1"), GrainCluster.Cancel);

        Assert.Equal(1, first.Revision);
        Assert.Equal("ada", first.ChangedBy);
        Assert.Equal(1, again.Revision);
        Assert.Equal(2, (await serving.GetAsync(GrainCluster.Cancel)).Revision);
    }

    [Fact]
    public async Task A_change_of_another_revision_than_expected_is_rejected_and_nothing_changes()
    {
        var cluster = shared.Cluster;
        var serving = await ServedAsync(cluster);
        await serving.SetAsync(Change("p1"), GrainCluster.Cancel);

        var rejected = await Assert.ThrowsAsync<ConflictException>(() =>
            serving.SetAsync(Change("p2") with { Expected = 0 }, GrainCluster.Cancel)
        );

        Assert.Contains("revision 1, but the request expected revision 0", rejected.Message);
        Assert.Equal(1, (await serving.GetAsync(GrainCluster.Cancel)).Revision);
    }

    [Fact]
    public async Task A_missing_model_gets_no_policy()
    {
        var cluster = shared.Cluster;

        await Assert.ThrowsAsync<NotFoundException>(() =>
            cluster
                .Grains.GetGrain<IModelServingGrain>("absent")
                .SetAsync(Change("p1"), GrainCluster.Cancel)
        );
    }

    [Fact]
    public async Task A_change_whose_write_fails_is_made_once_by_its_repeat()
    {
        foreach (var afterTheWrite in new[] { false, true })
        {
            var cluster = shared.Cluster;
            var serving = await ServedAsync(cluster);
            cluster.Faults.Arm(1, afterTheWrite, only: $"state model-serving/{_model}");

            await Assert.ThrowsAsync<UnavailableException>(() =>
                serving.SetAsync(Change("p1"), GrainCluster.Cancel)
            );
            await cluster.DeactivateAsync(serving);
            var set = await serving.SetAsync(Change("p1"), GrainCluster.Cancel);

            Assert.Equal(1, set.Revision);
            Assert.Equal(1, (await serving.GetAsync(GrainCluster.Cancel)).Revision);
        }
    }

    [Fact]
    public async Task Versions_that_take_other_inputs_share_no_calls()
    {
        var cluster = shared.Cluster;
        var serving = await ServedAsync(cluster);
        await cluster
            .Model(_model)
            .MoveAliasAsync(
                new AliasMove
                {
                    CommandId = "m1",
                    Alias = "champion",
                    Version = 1,
                },
                GrainCluster.Cancel
            );
        await cluster
            .Model(_model)
            .RegisterVersionAsync(
                TestModels.Registration("c2") with
                {
                    Signature = TestModels.Signature with
                    {
                        Inputs = [TestModels.Signature.Inputs[0] with { Shape = [-1, 3] }],
                    },
                },
                GrainCluster.Cancel
            );
        Task SetAsync(TrafficPolicy traffic) =>
            serving.SetAsync(
                Change("p1") with
                {
                    Policy = new ServingPolicy { Traffic = traffic },
                },
                GrainCluster.Cancel
            );
        TrafficPolicy[] sharing =
        [
            new() { Canary = new CanaryPolicy { Version = "2" } },
            new() { Bandit = new BanditPolicy { Versions = ["1", "2"] } },
            new()
            {
                Split =
                [
                    new TrafficShare { Version = "champion", Weight = 9 },
                    new TrafficShare { Version = "latest", Weight = 1 },
                ],
            },
        ];

        foreach (var traffic in sharing)
        {
            var rejected = await Assert.ThrowsAsync<InvalidInputException>(() => SetAsync(traffic));
            Assert.Contains(
                "'x' is FP32 [-1, 2] in version 1, but FP32 [-1, 3] in version 2",
                rejected.Message,
                StringComparison.Ordinal
            );
        }
        // A shadow's rejections are invisible to callers.
        await SetAsync(new() { Shadow = new ShadowPolicy { Version = "2" } });
    }

    private async Task<IModelServingGrain> ServedAsync(GrainCluster cluster)
    {
        _model = shared.NewName();
        await cluster
            .Model(_model)
            .RegisterVersionAsync(TestModels.Registration("c1"), GrainCluster.Cancel);
        return cluster.Grains.GetGrain<IModelServingGrain>(_model);
    }

    private static ServingPolicyChange Change(string commandId) =>
        new()
        {
            CommandId = commandId,
            Policy = ServingPolicy.Default,
            By = "ada",
        };
}
