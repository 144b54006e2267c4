using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>Runs the incoming bridges, and creates the consumer groups of the outgoing ones, which the silo's event consumers then serve.</summary>
internal sealed partial class BridgeService(
    IReadOnlyList<GroupId> outgoing,
    IEnumerable<IBridgeReceiver> incoming,
    IConsumerGroups groups,
    IEventPublisher publisher,
    TimeProvider time,
    ILogger<BridgeService> logger
) : BackgroundService
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll([
            .. outgoing.Select(group => DefineAsync(group, stoppingToken)),
            .. incoming.Select(receiver => receiver.RunAsync(stoppingToken)),
        ]);

    private async Task DefineAsync(GroupId group, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await publisher.EnsureTopicAsync(group.Topic, TopicSpec.Default, cancellationToken);
                await groups.PutAsync(
                    group,
                    new GroupDocument(GroupKind.Bridge, new ConsumerGroupSpec()),
                    cancellationToken
                );
                return;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(logger, e, group.Name, RetryAfter);
                await Task.Delay(RetryAfter, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} can't be set up; retrying in {Pause}."
    )]
    private static partial void LogFailed(
        ILogger logger,
        Exception error,
        string bridge,
        TimeSpan pause
    );
}
