using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Services.Federated;

/// <summary>Limits and timeouts of federated jobs on silos.</summary>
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

    /// <summary>Threads that check and sum updates; 0: one fewer than the machine has cores. Default 0.</summary>
    [Range(0, 1_024)]
    public int FoldingThreads { get; set; }

    /// <summary>Maximum updates per silo waiting to be summed; further ones are rejected while the queue is full. Default 256.</summary>
    [Range(1, 1_000_000)]
    public int FoldingQueue { get; set; } = 256;

    /// <summary>Time that an update waits for an unavailable database before the device is asked to retry. Default 20 s.</summary>
    [Range(0.1, 600)]
    [EarlierName("CommitPatience")]
    public TimeSpan CommitTimeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Rounds whose updates stay in the ledger, so that a device that resends an update gets the original response. Default 10.</summary>
    [Range(1, 10_000)]
    public int KeepRounds { get; set; } = 10;

    /// <summary>Most recent base weights of a job kept in the store, for downloads by slow devices and for computing deltas. Default 5.</summary>
    [Range(1, 1_000)]
    public int KeepBases { get; set; } = 5;

    /// <summary>
    /// Devices per leaf grain that receives updates. Each leaf holds a sum twice the size of the model. Fewer leaves than silos save
    /// memory; more bring no benefit. Default 500.
    /// </summary>
    [Range(1, 1_000_000)]
    public int ClientsPerLeaf { get; set; } = 500;

    /// <summary>Maximum cohort size of a job. Default 100,000.</summary>
    [Range(1, 10_000_000)]
    public int MaxCohort { get; set; } = 100_000;

    /// <summary>Maximum characters of a job's configuration, which is part of its state and snapshots. Default 256 Ki.</summary>
    [Range(1 << 10, 1 << 20)]
    public int MaxConfigLength { get; set; } = 256 << 10;

    /// <summary>
    /// Attempts, 5 s apart, at long-running work after a transient failure such as an unavailable store, before its round fails. Default
    /// 60.
    /// </summary>
    [Range(1, 10_000)]
    [EarlierName("WorkTries")]
    public int MaxWorkAttempts { get; set; } = 60;

    /// <summary>
    /// The Ed25519 public key (64 hexadecimal digits) of the authority that certifies devices for <c>secure.mode: active</c>. Invalid
    /// signatures are then rejected on arrival and cannot make other devices abort. Default: none, only devices verify signatures.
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
