using Orleans.Concurrency;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Rounds;

/// <summary>
/// The job grain's interface for leaves, gateways and background work, keyed by job name. Every report names its round, so late or duplicate
/// reports have no effect.
/// </summary>
[Alias("oml.IFederatedRounds")]
internal interface IFederatedRounds : IGrainWithStringKey
{
    /// <summary>Gets an active round; 0 selects the open one. Returns null if it has ended or does not exist.</summary>
    [AlwaysInterleave]
    [Alias("GetRound")]
    Task<RoundBrief?> GetRoundAsync(int round, CancellationToken cancellationToken);

    /// <summary>Reports a leaf's total accepted updates for the round. Called at most ten times a second, and immediately when the leaf reaches its quota.</summary>
    [AlwaysInterleave, OneWay]
    [Alias("Count")]
    Task CountAsync(int round, int leaf, int accepted);

    /// <summary>Reports a gateway's or leaf's device counts for the round. Called at most once a second and at the round's end. Informational only.</summary>
    /// <param name="from">The reporter's name.</param>
    /// <param name="counts">The cumulative counts.</param>
    [AlwaysInterleave, OneWay]
    [Alias("CountDevices")]
    Task CountDevicesAsync(int round, string from, DeviceCounts counts);

    /// <summary>Reports that a leaf has finished secure aggregation, successfully or not, and accepts no more updates.</summary>
    [AlwaysInterleave, OneWay]
    [Alias("Through")]
    Task ThroughAsync(int round, int leaf);

    /// <summary>Reports that the initial model is prepared.</summary>
    [Alias("Prepared")]
    Task PreparedAsync(PreparedModel model, CancellationToken cancellationToken);

    /// <summary>Reports that a leaf is sealed and its result is in the ledger.</summary>
    [Alias("Sealed")]
    Task SealedAsync(int round, LeafResult leaf, CancellationToken cancellationToken);

    /// <summary>Reports that the next weights are computed and stored.</summary>
    [Alias("Combined")]
    Task CombinedAsync(int round, CombinedRound result, CancellationToken cancellationToken);

    /// <summary>
    /// Reports that aggregation (or model preparation, for round 0) is blocked on an unavailable or full resource and will be retried.
    /// Informational, for operators.
    /// </summary>
    [AlwaysInterleave, OneWay]
    [Alias("HeldUp")]
    Task ReportWaitingAsync(int round, string reason);

    /// <summary>Reports that a round's background work (or model preparation, for round 0) failed. Unless it is retryable, the round or job fails.</summary>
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
