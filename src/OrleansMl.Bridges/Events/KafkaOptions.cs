using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// The connection to Kafka, and the bridges that copy events between Kafka topics and the cluster's topics. Use the same bridge settings on
/// all silos. Only one silo at a time copies a given partition.
/// </summary>
public sealed class KafkaOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Bridges:Kafka";

    /// <summary>A comma-separated list of brokers (<c>HOST:PORT</c>).</summary>
    /// <value>The default is empty: no bridges.</value>
    public string BootstrapServers { get; set; } = "";

    /// <summary>
    /// Additional librdkafka properties, such as <c>security.protocol</c> and <c>sasl.password</c>. In environment variables, write
    /// underscores instead of dots.
    /// </summary>
    public IDictionary<string, string> Client { get; set; } = new Dictionary<string, string>();

    /// <summary>Bridges from Kafka to the cluster's topics. Each entry maps a bridge name to <c>KAFKA_TOPIC TOPIC</c>.</summary>
    public IDictionary<string, string> Incoming { get; set; } = new Dictionary<string, string>();

    /// <summary>Bridges from the cluster's topics to Kafka. Each entry maps a bridge name to <c>TOPIC KAFKA_TOPIC</c>.</summary>
    public IDictionary<string, string> Outgoing { get; set; } = new Dictionary<string, string>();

    /// <summary>Maximum number of messages or events that a bridge copies and commits in one batch, from 1 to 1,000.</summary>
    /// <value>The default is 100.</value>
    [Range(1, 1_000)]
    public int BatchSize { get; set; } = 100;

    /// <summary>Returns the validation errors, each with the key, the expected value and the actual value.</summary>
    public IEnumerable<string> Validate() => DeclaredRanges.Problems(this, $"{Section}:");

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (Incoming.Count + Outgoing.Count > 0 && BootstrapServers.Length == 0)
            yield return $"{nameof(BootstrapServers)}: expected HOST:PORT when bridges are configured, got nothing.";

        foreach (var key in Client.Keys.Where(KafkaLink.IsReserved))
            yield return $"{nameof(Client)}:{key}: the bridge's delivery guarantees depend on this property. Remove it.";

        foreach (var (name, route) in Incoming)
        {
            if (KafkaRoute.ParseIncoming(name, route) is null)
                yield return $"{nameof(Incoming)}:{name}: expected 'KAFKA_TOPIC TOPIC', got '{route}'. The bridge's name must also be a valid resource name.";
        }
        foreach (var (name, route) in Outgoing)
        {
            if (KafkaRoute.ParseOutgoing(name, route) is null)
                yield return $"{nameof(Outgoing)}:{name}: expected 'TOPIC KAFKA_TOPIC', got '{route}'. The bridge's name must also be a valid resource name.";
        }
    }
}
