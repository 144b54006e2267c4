using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;

namespace OrleansMl.Grains.Tests.Models;

public sealed class RegistrationGuardTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_online_version_that_loses_the_race_with_a_retraining_is_never_served(
        bool hasChampion
    )
    {
        var model = shared.Cluster.Model(shared.NewName());
        string[] rules = hasChampion ? ["accuracy > 0"] : [];
        await model.RegisterVersionAsync(
            TestModels.Registration("first", 0.9, rules),
            GrainCluster.Cancel
        );
        var outdated = await ReadGuardAsync();
        await model.RegisterVersionAsync(
            TestModels.Registration("retrained", 0.9, rules),
            GrainCluster.Cancel
        );

        await Assert.ThrowsAsync<ConflictException>(() => RegisterAsync("intermediate", outdated));
        var final = await RegisterAsync("final", outdated with { KeepsVersion = true });
        Assert.Equal(3, final.Id.Version);
        Assert.Equal(2, await model.ResolveAsync("", GrainCluster.Cancel));

        await RegisterAsync("continued", await ReadGuardAsync());
        Assert.Equal(4, await model.ResolveAsync("", GrainCluster.Cancel));

        async Task<RegistrationGuard> ReadGuardAsync() =>
            new()
            {
                Expected = ServedVersions.Of(await model.GetAsync(GrainCluster.Cancel), "champion"),
                MovesChampion = true,
            };

        Task<ModelVersionSnapshot> RegisterAsync(string command, RegistrationGuard guard) =>
            model.RegisterVersionAsync(
                TestModels.Registration(command) with
                {
                    Guard = guard,
                },
                GrainCluster.Cancel
            );
    }
}
