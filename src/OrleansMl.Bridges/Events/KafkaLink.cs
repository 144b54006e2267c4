using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;

namespace OrleansMl.Bridges.Events;

/// <summary>Creates the Kafka clients of all bridges, and looks up topics.</summary>
internal sealed partial class KafkaLink : IDisposable
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly KafkaOptions _options;
    private readonly ILogger _logger;
    private readonly IAdminClient _admin;

    public KafkaLink(KafkaOptions options, ILogger<KafkaLink> logger)
    {
        _options = options;
        _logger = logger;
        try
        {
            _admin = new AdminClientBuilder(Configure(new AdminClientConfig()))
                .SetLogHandler(Log)
                .Build();
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            throw new InvalidInputException(
                $"{KafkaOptions.Section}:{nameof(options.Client)}: {error.Message}",
                error
            );
        }
    }

    public static bool IsReserved(string key) =>
        PropertyName(key)
            is "enable.idempotence"
                or "transactional.id"
                or "enable.auto.commit"
                or "auto.offset.reset"
                or "enable.partition.eof";

    /// <param name="batches">Whether a request may carry several messages.</param>
    public IProducer<byte[]?, byte[]?> CreateProducer(bool batches)
    {
        var config = new ProducerConfig
        {
            EnableIdempotence = true,
            // Shorter than a partition's lease, so that a queued message is not sent after another silo has taken over.
            MessageTimeoutMs = 8_000,
            // Java clients put a key in the same partition.
            Partitioner = Partitioner.Murmur2Random,
        };
        Configure(config);
        if (!batches)
            config.BatchNumMessages = 1;
        return new ProducerBuilder<byte[]?, byte[]?>(config).SetLogHandler(Log).Build();
    }

    /// <summary>Creates a consumer for explicitly assigned partitions. It neither joins its group nor commits offsets.</summary>
    public IConsumer<byte[]?, byte[]?> CreateConsumer(bool reportsEnd)
    {
        var config = new ConsumerConfig
        {
            GroupId = "orleansml",
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Error,
            EnablePartitionEof = reportsEnd,
            IsolationLevel = IsolationLevel.ReadCommitted,
            QueuedMaxMessagesKbytes = 16_384,
            FetchQueueBackoffMs = 50,
            FetchWaitMaxMs = reportsEnd ? 10 : 500,
        };
        return new ConsumerBuilder<byte[]?, byte[]?>(Configure(config)).SetLogHandler(Log).Build();
    }

    /// <exception cref="UnavailableException">The topic does not exist or may not be described.</exception>
    public async Task<TopicDescription> DescribeAsync(
        string topic,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var found = await _admin
                .DescribeTopicsAsync(
                    TopicCollection.OfTopicNames([topic]),
                    new DescribeTopicsOptions { RequestTimeout = RequestTimeout }
                )
                .WaitAsync(cancellationToken);
            return found.TopicDescriptions[0];
        }
        catch (DescribeTopicsException error)
        {
            throw new UnavailableException(
                $"Kafka topic '{topic}' cannot be used: {error.Results.TopicDescriptions[0].Error.Reason}",
                error
            );
        }
    }

    public void Dispose() => _admin.Dispose();

    private static string PropertyName(string key) => key.Replace('_', '.').ToLowerInvariant();

    private ClientConfig Configure(ClientConfig config)
    {
        config.BootstrapServers = _options.BootstrapServers;
        config.ClientId = "orleansml";
        foreach (var (key, value) in _options.Client)
            config.Set(PropertyName(key), value);
        return config;
    }

    private void Log(IClient client, LogMessage message)
    {
        // Producers and consumers share their properties, and each would warn about the other's.
        var level = message is { Level: <= SyslogLevel.Warning, Facility: not "CONFWARN" }
            ? LogLevel.Warning
            : LogLevel.Debug;
        LogClient(level, message.Name, message.Message);
    }

    [LoggerMessage(Message = "Kafka client {Client}: {Text}")]
    private partial void LogClient(LogLevel level, string client, string text);
}
