using OrleansMl.Contracts.Models;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Models;

public sealed class ModelCallersTests
{
    [Fact]
    public async Task An_incompatible_version_gets_no_calls_until_the_alias_is_moved()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var model = cluster.Model("churn");
        var first = TestModels.Registration("c1");
        var other = first.Signature with
        {
            Inputs = [first.Signature.Inputs[0] with { Name = "z" }],
        };

        await model.RegisterVersionAsync(first, GrainCluster.Cancel);
        var changed = await model.RegisterVersionAsync(
            TestModels.Registration("c2") with
            {
                Signature = other,
            },
            GrainCluster.Cancel
        );
        var held = await model.GetAsync(GrainCluster.Cancel);
        // A version with the original inputs is served as usual.
        await model.RegisterVersionAsync(TestModels.Registration("c3"), GrainCluster.Cancel);
        var followed = await model.GetAsync(GrainCluster.Cancel);
        await model.RegisterVersionAsync(
            TestModels.Registration("c4", 0.95, "accuracy >= 0.9") with
            {
                Signature = other,
            },
            GrainCluster.Cancel
        );
        var ruled = await model.GetAsync(GrainCluster.Cancel);

        Assert.Contains("has no input 'x'", Assert.Single(changed.Notes));
        Assert.Equal((1, 1), (held!.Aliases["champion"], held.Shared));
        Assert.Equal((3, null), (followed!.Aliases["champion"], followed.Shared));
        Assert.Equal((3, 3), (ruled!.Aliases["champion"], ruled.Shared));

        var moved = await model.MoveAliasAsync(
            new AliasMove
            {
                CommandId = "m1",
                Alias = "champion",
                Version = 4,
            },
            GrainCluster.Cancel
        );
        Assert.Equal((4, null), (moved.Aliases["champion"], moved.Shared));
    }
}
