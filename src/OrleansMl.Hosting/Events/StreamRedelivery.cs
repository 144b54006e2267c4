using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Contracts;

namespace OrleansMl.Hosting.Events;

/// <summary>Repeats a stream's delivery for as long as its topic is unavailable.</summary>
/// <remarks>
/// Orleans skips an item when a delivery fails after <see cref="StreamPullingAgentOptions.MaxEventDeliveryTime"/>. Raising that option would
/// also affect the application's other consumers, so this filter keeps the pulling agent's call from failing instead. The item stays
/// unacknowledged, and later ones wait in the provider.
/// </remarks>
internal sealed class StreamRedelivery(
    StreamHealth health,
    IOptionsMonitor<StreamPullingAgentOptions> agents,
    IOptionsMonitor<StreamCacheEvictionOptions> caches,
    IHostApplicationLifetime lifetime
) : IOutgoingGrainCallFilter
{
    // A key of Exception.Data, which reaches the pulling agent's silo.
    private const string TopicKey = "oml.stream.topic";
    private const int StreamArgument = 1;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    /// <summary>Creates the error with which an observer requests another delivery.</summary>
    public static UnavailableException Request(string topic, string reason) =>
        new($"A stream is waiting for topic '{topic}': {reason}") { Data = { [TopicKey] = topic } };

    public Task Invoke(IOutgoingGrainCallContext context) =>
        context
            is {
                MethodName: "DeliverBatch",
                InterfaceName: "Orleans.Streams.IStreamConsumerExtension"
            }
            ? DeliverAsync(context)
            : context.Invoke();

    private async Task DeliverAsync(IOutgoingGrainCallContext context)
    {
        HashSet<StreamLoss>? reported = null;
        string? topic = null;
        while (true)
        {
            try
            {
                // An application's tests may register a clock that stands still.
                if (topic is not null)
                    await Task.Delay(RetryDelay, TimeProvider.System, lifetime.ApplicationStopping)
                        .WaitAsync(context.Request.GetCancellationToken());

                await context.Invoke();
                return;
            }
            catch (UnavailableException error) when (error.Data[TopicKey] is string name)
            {
                topic = name;
                reported ??= [];
                foreach (
                    var loss in FindLosses(context, health.ReportWait(topic, error.Message))
                        .Where(reported.Add)
                )
                    StreamHealth.ReportLoss(topic, loss);
            }
            catch (Exception error)
                when (topic is not null
                    && error is TimeoutException or OrleansMessageRejectionException
                )
            {
                // The wait has used up Orleans' own retries for a consumer that is busy or moving.
            }
            catch (OperationCanceledException) when (topic is not null)
            {
                StreamHealth.ReportLoss(topic, StreamLoss.Interrupted);
                throw;
            }
        }
    }

    // Orleans skips evicted items, and drops the position of a stream without new ones, without telling the consumer.
    private IEnumerable<StreamLoss> FindLosses(IOutgoingGrainCallContext context, TimeSpan waited)
    {
        var provider = (
            (QualifiedStreamId)context.Request.GetArgument(StreamArgument)!
        ).ProviderName;
        var cache = caches.Get(provider);
        if (waited >= cache.DataMaxAgeInCache && waited >= cache.DataMinTimeInCache)
            yield return StreamLoss.Evicted;
        if (waited >= agents.Get(provider).StreamInactivityPeriod)
            yield return StreamLoss.Inactive;
    }
}
