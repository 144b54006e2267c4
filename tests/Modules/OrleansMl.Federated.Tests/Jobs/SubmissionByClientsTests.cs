using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Security;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class SubmissionByClientsTests
{
    [Fact]
    public async Task A_job_is_submitted_with_the_checks_of_the_gateway()
    {
        await using var cluster = await GuardedCluster.StartAsync();
        var token = GuardedCluster.Issue(cluster, AccessRole.Trainer, "shop-*");

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            GuardedCluster.WithAsync(token, () =>
                cluster
                    .Grains.GetGrain<IFederationGrain>("f")
                    .SubmitAsync("nmae: f", GrainCluster.Cancel)
            )
        );

        Assert.Equal(1, error.Details![0].Line);
    }
}
