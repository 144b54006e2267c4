using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Services.Federated;

/// <summary>
/// Limits and timeouts for federated learning: how silos receive and sum model updates, and how devices register and check in.
/// </summary>
public sealed class FederatedOptions : ICheckedOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Federated";

    /// <summary>Maximum bytes of an update stored inline in the database; a larger update is stored as an artifact file. Default 64 KiB.</summary>
    [Range(0, 16 << 20)]
    public int InlineBytes { get; set; } = 64 << 10;

    /// <summary>
    /// Bytes of updates that a silo buffers in memory until they are summed. An update that does not fit is reread from its file. Default
    /// 64 MiB.
    /// </summary>
    [Range(0, 1L << 40)]
    public long UpdateBufferBytes { get; set; } = 64 << 20;

    /// <summary>Threads that check and sum updates. The default, 0, uses the number of cores minus one.</summary>
    [Range(0, 1_024)]
    public int FoldingThreads { get; set; }

    /// <summary>Maximum updates per silo waiting to be summed; further ones are rejected while the queue is full. Default 256.</summary>
    [Range(1, 1_000_000)]
    public int FoldingQueue { get; set; } = 256;

    /// <summary>
    /// How long a silo holds a device's update while the database is unavailable. After this time, the device is asked to retry. Default 20
    /// s.
    /// </summary>
    [Range(0.1, 600)]
    [EarlierName("CommitPatience")]
    public TimeSpan CommitTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Number of recent rounds whose accepted updates stay recorded in the database, so that a device that resends an update gets the
    /// original response. Default 10.
    /// </summary>
    [Range(1, 10_000)]
    public int KeepRounds { get; set; } = 10;

    /// <summary>
    /// Number of a job's most recent base weights (the weights from which a round starts) that stay in the artifact store. They are used
    /// for downloads by slow devices and for computing deltas. Default 5.
    /// </summary>
    [Range(1, 1_000)]
    public int KeepBases { get; set; } = 5;

    /// <summary>
    /// Number of devices whose updates one aggregator sums. A round has at most one aggregator per silo, and each aggregator needs memory
    /// of twice the model's size. A larger value can save memory by using fewer aggregators. Default 500.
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
    /// Maximum attempts, 5 s apart, at a long-running step of a round after a transient failure such as an unavailable store. If all
    /// attempts fail, the round fails. Default 60.
    /// </summary>
    [Range(1, 10_000)]
    [EarlierName("WorkTries")]
    public int MaxWorkAttempts { get; set; } = 60;

    /// <summary>
    /// The Ed25519 public key (64 hexadecimal digits) of the authority that certifies devices for <c>secure.mode: active</c>. If the key is
    /// set, silos reject invalid signatures on arrival, so that a bad signature cannot make other devices abort the round. By default, only
    /// devices verify signatures.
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
