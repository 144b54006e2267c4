using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Models;

/// <summary>Versions that have a number but are not served.</summary>
public sealed class ModelDeletionTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly string _model = shared.NewName();

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task Stored_and_servable_versions_share_one_sequence_and_only_servable_ones_get_requests()
    {
        var model = shared.Cluster.Model(_model);

        var first = await model.RegisterStoredVersionAsync("c1", "sklearn", Cancel);
        var second = await model.RegisterVersionAsync(TestModels.Registration("c2"), Cancel);
        var third = await model.RegisterStoredVersionAsync("c3", "lightgbm", Cancel);
        var repeated = await model.RegisterStoredVersionAsync("c3", "lightgbm", Cancel);

        Assert.Equal([1, 2, 3, 3], [first, second.Id.Version, third, repeated]);
        Assert.Equal(2, await model.ResolveAsync("", Cancel));
        var error = await Assert.ThrowsAsync<NotFoundException>(() =>
            model.GetVersionAsync(3, Cancel)
        );
        Assert.Contains("'lightgbm'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Requiring_approval_keeps_the_first_servable_version_from_taking_over()
    {
        var model = shared.Cluster.Model(_model);
        await model.RegisterStoredVersionAsync("c1", "sklearn", Cancel);
        await model.SetReviewAsync(new ReviewRules { IsRequired = true }, "root", Cancel);

        var servable = await model.RegisterVersionAsync(TestModels.Registration("c2"), Cancel);

        Assert.Equal(1, await model.ResolveAsync("", Cancel));
        Assert.Contains(
            "cannot be served",
            Assert.Single(servable.Notes),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Whichever_write_fails_a_repeated_deletion_releases_the_version_and_keeps_its_number_taken(
        bool afterTheWrite
    )
    {
        var cluster = shared.Cluster;
        var struck = true;
        for (var n = 1; struck; n++)
        {
            Assert.True(n < 100, "The sweep did not end.");
            var name = $"{_model}-{n}";
            var model = cluster.Model(name);
            await model.RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
            await model.RegisterVersionAsync(
                TestModels.Registration("c2", 0.9, "accuracy > 0.5"),
                Cancel
            );

            cluster.Faults.Arm(n, afterTheWrite, only: "state ");
            var snapshot = await GrainCluster.RetryAsync(async () =>
            {
                await model.TrashAndPurgeAsync(2);
                return (await model.GetAsync(Cancel))!;
            });
            struck = cluster.Faults.Struck;
            cluster.Faults.Disarm();
            await cluster.DeactivateAsync(model);

            Assert.Equal([1], snapshot.Versions());
            Assert.Empty(snapshot.Aliases);
            Assert.Empty(cluster.References.Of($"model/{name}@2"));
            Assert.NotEmpty(cluster.References.Of($"model/{name}@1"));
            Assert.Null(cluster.Catalog.Find(CatalogKinds.ModelVersion, $"{name}@2"));
            Assert.Equal(3, await model.GetNextVersionAsync(Cancel));
        }
    }
}
