using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// The connection to NATS JetStream, and the bridges that copy events between its streams and the cluster's topics. Use the same bridge
/// settings on all silos. The silos share the work, and only one silo at a time copies a given partition.
/// </summary>
public sealed class NatsOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Bridges:Nats";

    /// <summary>
    /// The address of the NATS server (<c>nats://HOST:PORT</c>), or a comma-separated list of addresses. To require TLS, use <c>tls://</c>
    /// instead of <c>nats://</c>.
    /// </summary>
    /// <value>The default is empty: no bridges.</value>
    public string Url { get; set; } = "";

    /// <summary>The NATS credentials file. Leave the option empty if the server does not require one.</summary>
    public string CredentialsFile { get; set; } = "";

    /// <summary>The NATS user name. Leave the option empty if the server does not require one.</summary>
    public string Username { get; set; } = "";

    /// <summary>The user's password.</summary>
    public string Password { get; set; } = "";

    /// <summary>
    /// Bridges from JetStream streams to the cluster's topics. Each entry maps a bridge name to <c>STREAM TOPIC</c>. To copy only the
    /// messages of one NATS subject, write <c>STREAM SUBJECT TOPIC</c>.
    /// </summary>
    public IDictionary<string, string> Incoming { get; set; } = new Dictionary<string, string>();

    /// <summary>
    /// Bridges that copy events from the cluster's topics to NATS subjects. Each subject must belong to a JetStream stream. Each entry maps a bridge name to <c>TOPIC
    /// SUBJECT</c>.
    /// </summary>
    public IDictionary<string, string> Outgoing { get; set; } = new Dictionary<string, string>();

    /// <summary>Maximum number of messages or events that a bridge copies and commits in one batch, from 1 to 1,000.</summary>
    /// <value>The default is 100.</value>
    [Range(1, 1_000)]
    public int BatchSize { get; set; } = 100;

    /// <summary>
    /// Seconds until JetStream redelivers an unacknowledged message, 1 to 3,600. If a silo is killed, the messages that it was processing
    /// are redelivered after this timeout.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(1, 3_600)]
    public double AckWaitSeconds { get; set; } = 10;

    /// <summary>Returns the validation errors, each with the key, the expected value and the actual value.</summary>
    public IEnumerable<string> Validate() => DeclaredRanges.Problems(this, $"{Section}:");

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (Incoming.Count + Outgoing.Count > 0 && Url.Length == 0)
            yield return $"{nameof(Url)}: expected nats://HOST:PORT when bridges are configured, got nothing.";
        foreach (var (name, route) in Incoming)
        {
            if (NatsRoute.ParseIncoming(name, route) is null)
                yield return $"{nameof(Incoming)}:{name}: expected 'STREAM TOPIC' or 'STREAM SUBJECT TOPIC', got '{route}'. The bridge's name must also be a valid resource name.";
        }
        foreach (var (name, route) in Outgoing)
        {
            if (NatsRoute.ParseOutgoing(name, route) is null)
                yield return $"{nameof(Outgoing)}:{name}: expected 'TOPIC SUBJECT', got '{route}'. The bridge's name must also be a valid resource name.";
        }
    }
}
