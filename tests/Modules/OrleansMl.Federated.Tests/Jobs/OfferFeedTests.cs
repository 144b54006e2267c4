using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class OfferFeedTests
{
    [Fact]
    public async Task Only_silos_with_device_check_ins_get_quotas_for_open_rounds()
    {
        await using var cluster = await GrainCluster.StartAsync(
            static services => services.AddSingleton<IOfferSink, Sink>(),
            new TestSilo("gateway", ["cpu:0"]),
            new TestSilo("serve,train", ["cpu:0"])
        );
        // Silos start concurrently, so identify the gateway by its roles.
        var sinks = cluster.Inner.Silos.ToDictionary(
            silo =>
                silo.ServiceProvider.GetRequiredService<IOptions<SiloMetadata>>().Value.Metadata[
                    SiloMetadataKeys.Roles
                ],
            silo => (Sink)silo.ServiceProvider.GetRequiredService<IOfferSink>()
        );

        // A silo that asks before its directory is there pauses and asks again, by the cluster's clock.
        await cluster.DriveAsync(sinks["gateway"].Fed.Task);

        Assert.False(sinks["serve,train"].Fed.Task.IsCompleted);
        Assert.Equal(0, sinks["serve,train"].Reports);
    }

    private sealed class Sink : IOfferSink
    {
        public TaskCompletionSource Fed { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Reports { get; private set; }

        public void Apply(OfferBook book) => Fed.TrySetResult();

        public IReadOnlyList<RoundAdmissions> Report()
        {
            Reports++;
            return [];
        }

        public Task WaitForShortageAsync(CancellationToken cancellationToken) =>
            Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
    }
}
