using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Runtime.InteropServices;
using Confluent.Kafka;

namespace OrleansMl.Bridges.Tests.Events;

/// <summary>librdkafka's mock cluster: one in-process broker that speaks the Kafka protocol on a loopback port.</summary>
internal sealed class KafkaCluster : IDisposable
{
    private const int Broker = 1;

    private readonly IProducer<Null, Null> _owner = new ProducerBuilder<Null, Null>(
        new Dictionary<string, string> { ["test.mock.num.brokers"] = "1", ["log_level"] = "0" }
    ).Build();

    private readonly nint _library;
    private readonly nint _cluster;

    public KafkaCluster()
    {
        // Confluent.Kafka does not wrap the mock's functions, and picks one of several builds of the library.
        using var process = Process.GetCurrentProcess();
        _library = NativeLibrary.Load(
            process
                .Modules.Cast<ProcessModule>()
                .First(module => module.ModuleName.Contains("librdkafka", StringComparison.Ordinal))
                .FileName
        );
        var handle = (SafeHandle)
            typeof(Handle)
                .GetProperty(
                    "LibrdkafkaHandle",
                    BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.Public
                )!
                .GetValue(_owner.Handle)!;

        _cluster = Find<Getter>("rd_kafka_handle_mock_cluster")(handle.DangerousGetHandle());
        Address = Marshal.PtrToStringUTF8(
            Find<Getter>("rd_kafka_mock_cluster_bootstraps")(_cluster)
        )!;
        Find<BrokerCall>("rd_kafka_mock_set_controller_id")(_cluster, Broker);
    }

    private delegate nint Getter(nint handle);
    private delegate void BrokerCall(nint cluster, int broker);
    private delegate int TopicCreation(nint cluster, string topic, int partitions, int replicas);
    private delegate int TopicDeletion(nint cluster, string topic);
    private delegate int VersionRange(nint cluster, short api, short min, short max);
    private delegate void BrokerAddress(nint cluster, int broker, string host, int port);

    public string Address { get; }

    public void CreateTopic(string topic, int partitions) =>
        Assert.Equal(
            0,
            Find<TopicCreation>("rd_kafka_mock_topic_create")(_cluster, topic, partitions, 1)
        );

    public void DeleteTopic(string topic) =>
        Assert.Equal(0, Find<TopicDeletion>("rd_kafka_mock_topic_delete")(_cluster, topic));

    /// <summary>Sends all clients through a proxy that rejects keyless records, as a compacted topic does.</summary>
    public CompactingProxy Compact()
    {
        var proxy = new CompactingProxy(IPEndPoint.Parse(Address));
        Find<VersionRange>("rd_kafka_mock_set_apiversion")(
            _cluster,
            CompactingProxy.Produce,
            0,
            CompactingProxy.ProduceVersion
        );
        Find<BrokerAddress>("rd_kafka_mock_broker_set_host_port")(
            _cluster,
            Broker,
            "127.0.0.1",
            proxy.Port
        );
        return proxy;
    }

    public void Stop() => Find<BrokerCall>("rd_kafka_mock_broker_set_down")(_cluster, Broker);

    public void Start() => Find<BrokerCall>("rd_kafka_mock_broker_set_up")(_cluster, Broker);

    public async Task SendAsync(
        string topic,
        IEnumerable<(byte[]? Key, string? Value)> messages,
        DateTimeOffset? timestamp = null
    )
    {
        using var producer = new ProducerBuilder<byte[]?, string?>(
            new ProducerConfig { BootstrapServers = Address, EnableIdempotence = true }
        ).Build();
        await Task.WhenAll(
            messages.Select(message =>
                producer.ProduceAsync(
                    topic,
                    new()
                    {
                        Key = message.Key,
                        Value = message.Value,
                        Timestamp = timestamp is { } time ? new(time) : Timestamp.Default,
                    },
                    TestContext.Current.CancellationToken
                )
            )
        );
    }

    public List<Message<string, string>> Read(string topic, int partitions)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = Address,
            GroupId = "test",
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            FetchWaitMaxMs = 10,
        };
        using var consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Assign(
            Enumerable
                .Range(0, partitions)
                .Select(partition => new TopicPartitionOffset(topic, partition, Offset.Beginning))
        );

        List<Message<string, string>> messages = [];
        while (partitions > 0)
        {
            var record = consumer.Consume(TestContext.Current.CancellationToken);
            if (record.IsPartitionEOF)
                partitions--;
            else
                messages.Add(record.Message);
        }
        return messages;
    }

    public void Dispose() => _owner.Dispose();

    private T Find<T>(string name) =>
        Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(_library, name));
}
