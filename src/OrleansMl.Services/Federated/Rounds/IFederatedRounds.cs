using Orleans.Concurrency;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Federated.Updates;

namespace OrleansMl.Services.Federated.Rounds;

/// <summary>
/// A job by its name, as its leaves, gateways and long work see it; implemented by the job's grain. Every report names its
/// round: one that comes late or twice does nothing.
/// </summary>
[Alias("oml.IFederatedRounds")]
internal interface IFederatedRounds : IGrainWithStringKey
{
    /// <summary>A round while it lasts, 0: the one that is open now; null when it is over or there is none.</summary>
    [AlwaysInterleave]
    [Alias("GetRound")]
    Task<RoundBrief?> GetRoundAsync(int round, CancellationToken cancellationToken);

    /// <summary>Tells how many updates a leaf has taken since the round opened: at most ten times a second, and at once when it has its share of the round's size.</summary>
    [AlwaysInterleave, OneWay]
    [Alias("Count")]
    Task CountAsync(int round, int leaf, int accepted);

    /// <summary>Tells what a gateway or a leaf has counted of a round's devices since it opened: at most once a second, and at its end. For the record alone.</summary>
    /// <param name="round">The round.</param>
    /// <param name="from">Who counted.</param>
    /// <param name="counts">All of its counts.</param>
    [AlwaysInterleave, OneWay]
    [Alias("CountDevices")]
    Task CountDevicesAsync(int round, string from, DeviceCounts counts);

    /// <summary>A leaf's devices are through the steps of secure aggregation, well or not: it takes no more updates.</summary>
    [AlwaysInterleave, OneWay]
    [Alias("Through")]
    Task ThroughAsync(int round, int leaf);

    /// <summary>The start is read.</summary>
    [Alias("Prepared")]
    Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken);

    /// <summary>A leaf is sealed; its result is in the ledger.</summary>
    [Alias("Sealed")]
    Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken);

    /// <summary>The next weights are made; their artifacts are in the store.</summary>
    [Alias("Combined")]
    Task CombinedAsync(int round, CombinedRound result, CancellationToken cancellationToken);

    /// <summary>The end of a round, or for 0 the reading of the start, waits for something that is away or full. It is tried again; this is for operators alone.</summary>
    [AlwaysInterleave, OneWay]
    [Alias("HeldUp")]
    Task HeldUpAsync(int round, string reason);

    /// <summary>Long work failed: of a round, or for 0 the reading of the start. Unless it may be tried again, the round fails, or the job.</summary>
    [Alias("RoundWorkFailed")]
    Task RoundWorkFailedAsync(
        int round,
        string error,
        bool mayRetry,
        CancellationToken cancellationToken
    );

    /// <summary>Returns what devices may download without a task, or null if the job does not exist.</summary>
    [Alias("GetModel")]
    Task<PublishedModel?> GetModelAsync(CancellationToken cancellationToken);
}
