using Confluent.Kafka;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>Sends events to Kafka, and distinguishes a rejection from an outage.</summary>
/// <param name="batches">Whether events may share a request, which Kafka accepts or rejects as a whole.</param>
internal sealed class KafkaProducer(KafkaLink link, bool batches) : IDisposable
{
    private readonly Lock _gate = new();
    private IProducer<byte[]?, byte[]?> _producer = link.CreateProducer(batches);

    /// <summary>Queues an event before it returns, and completes when all in-sync replicas have it.</summary>
    /// <exception cref="InvalidInputException">Kafka rejected the event, or another one in its request.</exception>
    /// <exception cref="UnavailableException">The event may or may not have arrived.</exception>
    public async Task PublishAsync(
        KafkaRoute route,
        LoggedEvent logged,
        CancellationToken cancellationToken
    )
    {
        var producer = Volatile.Read(ref _producer);
        try
        {
            await producer.ProduceAsync(
                route.KafkaTopic,
                KafkaMessages.FromEvent(route, logged),
                cancellationToken
            );
        }
        catch (KafkaException error)
            when (error.Error.Code is ErrorCode.MsgSizeTooLarge or ErrorCode.RecordListTooLarge)
        {
            throw new InvalidInputException(
                $"Event '{logged.Message.Id}' has {logged.Message.Data.Length} bytes, which is too large for Kafka topic '{route.KafkaTopic}'. Raise the topic's max.message.bytes and {KafkaOptions.Section}:Client:message.max.bytes, then retry the event from the dead-letter queue.",
                error
            );
        }
        catch (KafkaException error)
            when (error.Error.Code
                    is ErrorCode.InvalidRecord
                        or ErrorCode.Local_InvalidDifferentRecord
            )
        {
            var hint = logged.Message.Key is null ? " A compacted topic requires a key." : "";
            throw new InvalidInputException(
                $"Kafka topic '{route.KafkaTopic}' rejected event '{logged.Message.Id}': {error.Message}.{hint}",
                error
            );
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            if (
                error is KafkaException
                {
                    Error: { IsFatal: true } or { Code: ErrorCode.Local_Fatal }
                }
            )
                Replace(producer);
            throw new UnavailableException(
                $"Events could not be published to Kafka topic '{route.KafkaTopic}': {error.Message}",
                error
            );
        }
    }

    public void Dispose() => _producer.Dispose();

    // An idempotent producer is unusable after a fatal error.
    private void Replace(IProducer<byte[]?, byte[]?> failed)
    {
        lock (_gate)
        {
            if (_producer != failed)
                return;
            _producer = link.CreateProducer(batches);
        }
        failed.Dispose();
    }
}
