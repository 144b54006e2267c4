using Orleans.Concurrency;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Updates;

/// <summary>Writes one shard of a round's updates to the ledger and sums them. Keyed by <see cref="RoundLeaves.Key"/>.</summary>
[Alias("oml.IRoundLeafGrain")]
internal interface IRoundLeafGrain : IGrainWithStringKey
{
    /// <summary>Submits an update. An accepted update is durable. Retries get the same response.</summary>
    /// <exception cref="Contracts.OverloadedException">The aggregation queue is full.</exception>
    /// <exception cref="Contracts.UnavailableException">The database is unavailable.</exception>
    [AlwaysInterleave]
    [Alias("Accept")]
    Task<UpdateResponse> AcceptAsync(UpdateEntry update, CancellationToken cancellationToken);

    /// <summary>
    /// Starts sealing the leaf and returns; the result is sent to <see cref="Federated.Rounds.IFederatedRounds.SealedAsync"/>. The caller retries until
    /// it arrives, and a sealed leaf resends it.
    /// </summary>
    [AlwaysInterleave]
    [Alias("Seal")]
    Task SealAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Submits a device's message for a secure aggregation step (<see cref="OrleansMl.Updates.Secure.SecureStep"/>). An accepted message is
    /// durable. Retries get the same response.
    /// </summary>
    /// <exception cref="Contracts.UnavailableException">The database is unavailable.</exception>
    [AlwaysInterleave]
    [Alias("Step")]
    Task<UpdateResponse> StepAsync(
        int step,
        long device,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    );

    /// <summary>Waits for a device's input to a step. Returns null if the previous step is still open after about 15 s.</summary>
    /// <exception cref="Contracts.ConflictException">The device missed a step, or the round failed.</exception>
    [AlwaysInterleave]
    [Alias("WaitStep")]
    Task<byte[]?> WaitStepAsync(int step, long device, CancellationToken cancellationToken);

    /// <summary>
    /// Resumes the protocol, reactivating the leaf after a silo failure even if no device calls. Calls
    /// <see cref="Federated.Rounds.IFederatedRounds.ThroughAsync"/> when no step is open.
    /// </summary>
    [AlwaysInterleave, OneWay]
    [Alias("Continue")]
    Task ContinueAsync();
}
