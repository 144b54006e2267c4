using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated;

/// <summary>
/// Limits and timeouts for federated learning: how silos receive and sum model updates, and how devices register and check in.
/// </summary>
public sealed class FederatedOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Federated";

    /// <summary>
    /// Model updates of up to this many bytes are stored directly in the database. A larger update is stored as a file in the
    /// artifact store. Default 64 KiB.
    /// </summary>
    [Range(0, 16 << 20)]
    public int InlineBytes { get; set; } = 64 << 10;

    /// <summary>
    /// Size in bytes of the memory buffer in which a silo keeps model updates until they are aggregated. An update that does not fit in the
    /// buffer is read back from its file when it is needed. Default 64 MiB.
    /// </summary>
    [Range(0, 1L << 40)]
    public long UpdateBufferBytes { get; set; } = 64 << 20;

    /// <summary>
    /// Number of threads that validate and aggregate the model updates from devices. The default, 0, uses the number of cores minus one.
    /// </summary>
    [Range(0, 1_024)]
    public int FoldingThreads { get; set; }

    /// <summary>
    /// Maximum number of model updates that may wait on one silo to be aggregated. While the queue is full, new updates are rejected.
    /// Default 256.
    /// </summary>
    [Range(1, 1_000_000)]
    public int FoldingQueue { get; set; } = 256;

    /// <summary>
    /// How long a silo keeps trying to save a device's model update while the database is unavailable. When the timeout expires, the silo
    /// asks the device to send the update again. Default 20 s.
    /// </summary>
    [Range(0.1, 600)]
    public TimeSpan CommitTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The database remembers the accepted updates of this many recent rounds. If a device resends one of those updates, it gets the
    /// original response. Default 10.
    /// </summary>
    [Range(1, 10_000)]
    public int KeepRounds { get; set; } = 10;

    /// <summary>
    /// Number of recent snapshots of the global model that a federated job keeps in the artifact store. Each successful round produces one
    /// snapshot. Older snapshots are kept so that slow devices can still download them, and so that weight differences (deltas) can be
    /// computed against them. Default 5.
    /// </summary>
    [Range(1, 1_000)]
    public int KeepBases { get; set; } = 5;

    /// <summary>
    /// Number of devices per aggregator (the component that sums the devices' model updates). A round uses at most one aggregator per silo.
    /// Each aggregator needs twice the model's size in memory. A larger value can save memory by using fewer aggregators. Default 500.
    /// </summary>
    [Range(1, 1_000_000)]
    public int ClientsPerLeaf { get; set; } = 500;

    /// <summary>Maximum cohort size (devices per round) of a job. Default 100,000.</summary>
    [Range(1, 10_000_000)]
    public int MaxCohort { get; set; } = 100_000;

    /// <summary>
    /// Maximum characters of a job's configuration, which is stored with the job and returned with its status. Default 262,144.
    /// </summary>
    [Range(1 << 10, 1 << 20)]
    public int MaxConfigLength { get; set; } = 256 << 10;

    /// <summary>
    /// Maximum number of times that a long-running step of a federated round is attempted. After a transient failure, such as a storage
    /// outage, the step is retried in 5 s. If all attempts fail, the round fails. Default 60.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxWorkAttempts { get; set; } = 60;

    /// <summary>
    /// How long a job waits for a training graph that it can do without, for example while all compute slots are busy. A job that needs
    /// the graph, or sets <c>model.graph: true</c>, waits without a limit. Default 5 minutes.
    /// </summary>
    [Range(1, 86_400)]
    public TimeSpan OptionalGraphTimeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The Ed25519 public key (64 hexadecimal digits) of the authority that certifies device identities. It is used by jobs that set
    /// <c>secure.mode: active</c>. If the key is set, silos verify the signatures that devices send, and reject invalid ones. Without this
    /// check, one invalid signature can reach the other devices and make them abort the round. By default, only the devices verify the
    /// signatures.
    /// </summary>
    public string DeviceAuthority { get; set; } = "";

    /// <summary>Settings and limits for devices. The gateway reads and validates this subsection itself.</summary>
    public DeviceOptions Devices { get; set; } = new();

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (DeviceAuthority.Length is not (0 or 64) || !DeviceAuthority.All(char.IsAsciiHexDigit))
            yield return $"{nameof(DeviceAuthority)}: expected 64 hexadecimal digits, got {DeviceAuthority.Length} characters.";
    }
}
